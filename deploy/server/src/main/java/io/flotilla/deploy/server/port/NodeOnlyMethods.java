package io.flotilla.deploy.server.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.rpc.SenderCheck;
import io.flotilla.raft.detour.Relay;
import java.util.Map;

/** The calls of the client port that need a node certificate, because they can register a node. */
final class NodeOnlyMethods {
  private NodeOnlyMethods() {}

  static Map<String, SenderCheck> reserved() {
    return Map.of(
        InternalApi.Node.REGISTER.name(),
        NodeOnlyMethods::registersItself,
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
