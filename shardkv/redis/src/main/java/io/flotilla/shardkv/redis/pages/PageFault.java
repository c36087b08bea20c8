package io.flotilla.shardkv.redis.pages;

/** Ends an operation that has met bad bytes, a limit, or a page that was not read yet. */
public final class PageFault extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean isUnread;

  private PageFault(String message, boolean isUnread) {
    super(message, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    this.isUnread = isUnread;
  }

  /** The operation cannot succeed, for a reason that is fit for a client. */
  public static PageFault refusal(String reason) {
    return new PageFault(reason, false);
  }

  public static PageFault damaged() {
    return refusal("the collection is damaged; restore it, or remove it with DEL");
  }

  static PageFault unread() {
    return new PageFault("a page was not read yet", true);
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
