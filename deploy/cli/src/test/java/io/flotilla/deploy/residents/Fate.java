package io.flotilla.deploy.residents;

import java.util.List;

/** What a resident finds after an event, and the manual's words for it. */
enum Fate {
  /** It has all that was acknowledged, and nothing else. */
  KEPT("kept"),
  /** It has exactly what the backup or the standby had. */
  SAVED("as saved"),
  /** It has its saved and its live keys. Where both exist, it has the saved value. */
  OVERWRITTEN("mixed"),
  /** It has its saved and its live keys. Where both exist, it has the live value. */
  REFILLED("mixed"),
  /** It has nothing. */
  ABSENT("not copied"),
  /** Only the indexes that were ready both in the copy and in the live table are ready. */
  NEWER_UNREADY("newer ones unready"),
  /** No index is ready. */
  UNREADY("unready"),
  /** A version or a fencing token is not above all earlier ones. */
  REPEATED("can repeat"),
  /** A receipt stops a retry, although its work is undone. */
  OUTLIVING("outlive their work"),
  /** The holder's fenced writes fail, and another can take the lock. */
  LOST("lost"),
  /** The lock is lost if its lease cannot be renewed in time. */
  AT_RISK("can be lost"),
  /** The reader gets {@code TOO_OLD}, and must read the keys again. */
  TOO_OLD("`TOO_OLD`");

  final String words;

  Fate(String words) {
    this.words = words;
  }

  /** The fates that a resident may find if this one is declared. */
  List<Fate> admitted() {
    return switch (this) {
      case REPEATED -> List.of(REPEATED, KEPT);
      case AT_RISK -> List.of(LOST, KEPT);
      default -> List.of(this);
    };
  }
}
