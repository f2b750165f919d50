package io.berth.dynamicresources.cel;

/** Compilers for the tests of other packages. */
public final class Compilers {
  private Compilers() {}

  /** Returns a compiler whose cache overflows after this many expressions. */
  public static CelCompiler keeping(int expressions) {
    return new CelCompiler(CelFeatures.STORED, expressions);
  }
}
