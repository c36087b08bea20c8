package io.flotilla.base.runtime;

/**
 * Lets Flotilla's other libraries use the client's internal packages on the module path. The
 * module's descriptor cannot name them: Maven puts the test kit on the class path.
 */
public final class Internals {
  private Internals() {}

  /** Exports all packages to the module of {@code library}. On the class path, it does nothing. */
  public static void exportTo(Class<?> library) {
    Module own = Internals.class.getModule();
    if (own.isNamed()) {
      own.getPackages().forEach(name -> own.addExports(name, library.getModule()));
    }
  }
}
