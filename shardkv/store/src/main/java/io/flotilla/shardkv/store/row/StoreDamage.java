package io.flotilla.shardkv.store.row;

/**
 * A store has failed in a way that damage would explain, so none of it may be served. That is only
 * a sign: a refused system call or a bug looks the same, and strikes all replicas at once. An
 * {@code DamageCheck} of the named file decides whether anything is given up.
 */
public final class StoreDamage extends Exception {
  private static final long serialVersionUID = 1;

  private final String file;

  public StoreDamage(String file, String message) {
    super(file + ": " + message);
    this.file = file;
  }

  public StoreDamage(String file, String message, Throwable cause) {
    super(file + ": " + message + " (" + cause + ")", cause);
    this.file = file;
  }

  /** The path of the suspected file, or words for the rows that break a rule. */
  public String file() {
    return file;
  }
}
