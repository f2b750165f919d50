package io.berth.app;

/** Where the {@code berth} command begins. */
public final class Main {

  private Main() {}

  /** Runs the command line and ends the process with its exit status. */
  public static void main(String[] args) {
    Berth.command().main(args);
  }
}
