package io.berth.app.internal.simulate;

import io.berth.services.internal.room.ShortcutCheck;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs the schedulers of a test class in the mode that computes each shortcut again. */
public final class CheckedShortcuts implements BeforeAllCallback, AfterAllCallback {
  private String before = "false";

  @Override
  public void beforeAll(ExtensionContext context) {
    before = System.getProperty(ShortcutCheck.PROPERTY, "false");
    System.setProperty(ShortcutCheck.PROPERTY, "true");
  }

  @Override
  public void afterAll(ExtensionContext context) {
    System.setProperty(ShortcutCheck.PROPERTY, before);
  }
}
