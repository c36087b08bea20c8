package io.flotilla.shardkv.redis.pages;

import io.flotilla.shardkv.redis.resp.Refusal;

/** Ends an operation that has met bad bytes, a limit, or a page that was not read yet. */
public final class PageFault extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Refusal refusal;
  private final boolean isUnread;

  private PageFault(Refusal refusal, String message, boolean isUnread) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.refusal = refusal;
    this.isUnread = isUnread;
  }

  /** The operation cannot succeed, for a reason that is fit for a client. */
  public static PageFault of(Refusal refusal, String reason) {
    return new PageFault(refusal, reason, false);
  }

  public static PageFault damaged() {
    return of(Refusal.DAMAGE, "the collection is damaged; restore it, or remove it with DEL");
  }

  static PageFault unread() {
    return new PageFault(Refusal.OTHER, "a page was not read yet", true);
  }

  public Refusal refusal() {
    return refusal;
  }

  boolean isUnread() {
    return isUnread;
  }

  static void requireIntact(boolean isIntact) {
    if (!isIntact) {
      throw damaged();
    }
  }
}
