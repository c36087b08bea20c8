package io.flotilla.base.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/**
 * The one unary method of a port whose requests may exceed the {@link RpcLimits}.
 *
 * @param type that of its request, which must not contain itself
 */
public record LargeRequests(String method, Descriptor type, int bytesMax) {
  /** A field of two bytes can become an object, so the bytes alone do not bound the parser. */
  private static final int FIELDS_MAX = 1 << 19;

  boolean admits(String called, ByteString request) {
    try {
      return called.equals(method) && fieldsIn(request.newCodedInput(), type) <= FIELDS_MAX;
    } catch (IOException malformed) {
      return false;
    }
  }

  private static int fieldsIn(CodedInputStream in, Descriptor message) throws IOException {
    int count = 0;
    for (int tag = in.readTag(); tag != 0 && count <= FIELDS_MAX; tag = in.readTag()) {
      FieldDescriptor field = message.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field == null || field.getLiteType().getWireType() != WireFormat.getTagWireType(tag)) {
        throw new IOException("unknown field");
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        int outer = in.pushLimit(in.readRawVarint32());
        count += fieldsIn(in, field.getMessageType());
        in.popLimit(outer);
      } else {
        in.skipField(tag);
      }
      count++;
    }
    return count;
  }
}
