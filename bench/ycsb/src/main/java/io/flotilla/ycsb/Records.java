package io.flotilla.ycsb;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.client.FlotillaException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A record is one key, {@code _bench/ycsb/TABLE/KEY}. Its value has the name and the bytes of each
 * field, each after its length as a varint.
 */
final class Records {
  private static final String PREFIX = "_bench/ycsb/";

  private Records() {}

  /** The name is escaped, because a slash in it would put one table inside another. */
  static ByteString prefix(String table) {
    return ByteString.copyFromUtf8(PREFIX + URLEncoder.encode(table, StandardCharsets.UTF_8) + "/");
  }

  static ByteString key(String table, String key) {
    return prefix(table).concat(ByteString.copyFromUtf8(key));
  }

  static ByteString encode(Map<String, byte[]> fields) {
    int size = 0;
    for (Map.Entry<String, byte[]> field : fields.entrySet()) {
      size += CodedOutputStream.computeStringSizeNoTag(field.getKey());
      size += CodedOutputStream.computeByteArraySizeNoTag(field.getValue());
    }
    byte[] value = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(value);
    try {
      for (Map.Entry<String, byte[]> field : fields.entrySet()) {
        out.writeStringNoTag(field.getKey());
        out.writeByteArrayNoTag(field.getValue());
      }
    } catch (IOException overflow) {
      throw new UncheckedIOException(overflow);
    }
    return UnsafeByteOperations.unsafeWrap(value);
  }

  /** The record {@code value} with some fields replaced or added. */
  static ByteString with(ByteString value, Map<String, byte[]> changed) {
    Map<String, byte[]> fields = decode(value);
    fields.putAll(changed);
    return encode(fields);
  }

  static Map<String, byte[]> decode(ByteString value) {
    Map<String, byte[]> fields = new LinkedHashMap<>();
    CodedInputStream in = value.newCodedInput();
    try {
      while (!in.isAtEnd()) {
        fields.put(in.readStringRequireUtf8(), in.readByteArray());
      }
    } catch (IOException foreign) {
      throw new FlotillaException(
          FlotillaException.Code.UNREADABLE, "a value below " + PREFIX + " is not a YCSB record");
    }
    return fields;
  }
}
