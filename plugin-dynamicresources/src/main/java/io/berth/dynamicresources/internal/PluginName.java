package io.berth.dynamicresources.internal;

/** The name of the plugin for devices. Its parts use this constant, so that they do not depend on the plugin's class. */
public final class PluginName {
  public static final String DYNAMIC_RESOURCES = "DynamicResources";

  private PluginName() {}
}
