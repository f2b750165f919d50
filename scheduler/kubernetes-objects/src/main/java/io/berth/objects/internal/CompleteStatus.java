package io.berth.objects.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the class of a custom resource that has every field of its status. An update of the status then needs no read of the stored object,
 * because the API server ignores all other parts of such an update.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface CompleteStatus {}
