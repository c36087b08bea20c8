package io.flotilla.deploy.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.SenderCheck;
import io.flotilla.internal.v1.RegisterRequest;
import io.flotilla.raft.detour.Relay;
import java.util.Map;

/** The calls of the client port that need a node certificate, because they can register a node. */
final class NodeCalls {
  private NodeCalls() {}

  static Map<String, SenderCheck> reserved() {
    return Map.of(
        "flotilla.internal.v1.Node/Register",
        NodeCalls::registersItself,
        "flotilla.internal.v1.Forward/Controller",
        SenderCheck.ANY_NODE,
        Relay.CALL,
        SenderCheck.ANY_NODE,
        Relay.STREAM,
        SenderCheck.ANY_NODE);
  }

  private static boolean registersItself(ByteString request, int node) {
    try {
      return RegisterRequest.parseFrom(request).getNode().getNode() == node;
    } catch (InvalidProtocolBufferException malformed) {
      return false;
    }
  }
}
