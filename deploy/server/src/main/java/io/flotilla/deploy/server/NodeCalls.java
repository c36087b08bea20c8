package io.flotilla.deploy.server;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.InternalApi;
import io.flotilla.base.rpc.SenderCheck;
import io.flotilla.raft.detour.Relay;
import java.util.Map;

/** The calls of the client port that need a node certificate, because they can register a node. */
final class NodeCalls {
  private NodeCalls() {}

  static Map<String, SenderCheck> reserved() {
    return Map.of(
        InternalApi.Node.REGISTER.name(),
        NodeCalls::registersItself,
        InternalApi.Forward.CONTROLLER.name(),
        SenderCheck.ANY_NODE,
        Relay.CALL,
        SenderCheck.ANY_NODE,
        Relay.STREAM,
        SenderCheck.ANY_NODE);
  }

  private static boolean registersItself(ByteString request, int node) {
    return InternalApi.Node.REGISTER
        .requestIn(request)
        .filter(read -> read.getNode().getNode() == node)
        .isPresent();
  }
}
