package io.flotilla.lua.library;

/**
 * The first bytes of MessagePack's values. Redis knows neither binary strings nor extensions.
 *
 * <p>A short form has its length in the tag. A series is named by its first tag, and the number or
 * length behind each further tag takes twice as many bytes.
 */
final class MessagePackTags {
  static final int SHORT_MAP = 0x80;
  static final int SHORT_ARRAY = 0x90;
  static final int SHORT_STRING = 0xa0;
  static final int NIL = 0xc0;
  static final int FALSE = 0xc2;
  static final int TRUE = 0xc3;
  static final int FLOAT = 0xca;
  static final int DOUBLE = 0xcb;

  // These series begin with one byte.
  static final int UNSIGNED = 0xcc;
  static final int SIGNED = 0xd0;
  static final int STRING = 0xd9;

  // These series begin with two bytes.
  static final int ARRAY = 0xdc;
  static final int MAP = 0xde;

  /** An integer from here to 127 is its own tag. */
  static final int SHORT_INTEGER_MIN = -32;

  static final int SHORT_STRING_MAX = 31;
  static final int SHORT_TABLE_MAX = 15;

  private MessagePackTags() {}
}
