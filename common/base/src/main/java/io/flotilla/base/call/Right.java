package io.flotilla.base.call;

/** What a user needs in order to call a {@link Method}. Nodes may call all methods. */
public enum Right {
  /** No user may call it. */
  NODE,
  /** The role of an admin on all keys. */
  ADMIN,
  /** The right to back up, which admins have too. */
  BACKUP,
  /** Any role on any keys. The call counts as a {@link #LOOKUP}. */
  ANY_ROLE,
  /** A valid login. The call has its own rate limit, so that the user's load cannot starve it. */
  LOOKUP,
  /** A valid login. */
  LOGIN,
  /** The right depends on the request, so the method needs its own rule in {@code MethodRights}. */
  OWN_RULE
}
