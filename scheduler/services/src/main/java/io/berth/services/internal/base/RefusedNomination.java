package io.berth.services.internal.base;

/**
 * The result of a built-in plugin's {@code prepareNomination} if it cannot hold what the winner counts on. Like an exception, it prevents the
 * nomination and its evictions, but it is no error of the plugin.
 *
 * @param reason the cause, for the pod's message
 */
public record RefusedNomination(String reason) {}
