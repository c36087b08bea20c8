package io.flotilla.deploy.server.port;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.flotilla.base.check.Check;
import io.flotilla.base.grpc.GrpcServerHost;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.DiscardingListener;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.client.request.PublicApi;
import io.flotilla.deploy.audit.AuditedCalls;
import io.flotilla.internal.v1.AuditOuterClass;
import io.flotilla.internal.v1.BackupOuterClass;
import io.flotilla.internal.v1.Ctrl;
import io.flotilla.internal.v1.CutProto;
import io.flotilla.internal.v1.KeysProto;
import io.flotilla.internal.v1.MonitorOuterClass;
import io.flotilla.internal.v1.Move;
import io.flotilla.internal.v1.NodeOuterClass;
import io.flotilla.internal.v1.PinProto;
import io.flotilla.internal.v1.RebuildOuterClass;
import io.flotilla.internal.v1.RedisProto;
import io.flotilla.internal.v1.Stop;
import io.flotilla.internal.v1.TimeProto;
import io.flotilla.internal.v1.TransactionsOuterClass;
import io.flotilla.shardctrler.access.AccessGuard;
import io.flotilla.v1.ControllerOuterClass;
import io.flotilla.v1.KvOuterClass;
import io.flotilla.v1.UsersOuterClass;
import io.flotilla.v1.ViewProto;
import io.flotilla.v1.WatchProto;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Routes the calls of the client port to their current handlers. The port's methods are fixed when
 * it opens, but the handlers change: an uninitialized node serves little more than {@code Hello},
 * an initialized one refuses {@code Init}, and roles bind theirs after log recovery.
 *
 * <p>Binding replaces the previous handler. A method without a handler fails with UNAVAILABLE,
 * which proves that nothing happened. Any thread.
 */
public final class MethodRouter implements RpcServer {
  /** All services of the client port. */
  static final List<FileDescriptor> FILES =
      List.of(
          KvOuterClass.getDescriptor(),
          WatchProto.getDescriptor(),
          ControllerOuterClass.getDescriptor(),
          UsersOuterClass.getDescriptor(),
          NodeOuterClass.getDescriptor(),
          Move.getDescriptor(),
          TimeProto.getDescriptor(),
          RedisProto.getDescriptor(),
          Ctrl.getDescriptor(),
          TransactionsOuterClass.getDescriptor(),
          CutProto.getDescriptor(),
          PinProto.getDescriptor(),
          KeysProto.getDescriptor(),
          ViewProto.getDescriptor(),
          AuditOuterClass.getDescriptor(),
          MonitorOuterClass.getDescriptor(),
          Stop.getDescriptor(),
          BackupOuterClass.getDescriptor(),
          RebuildOuterClass.getDescriptor());

  /** Unary calls that one node forwards to another, as raw bytes. */
  private static final String PASSED_ON = PublicApi.Kv.FORWARDED.name();

  /** Reflection lists only the services of this package. */
  private static final String PUBLIC_PACKAGE = "flotilla.v1";

  static final Set<String> KNOWN = known();

  private final Map<String, RpcHandler> handlers = new ConcurrentHashMap<>();
  private final Map<String, StreamHandler> streams = new ConcurrentHashMap<>();

  private final AccessGuard guard;
  private volatile String withoutCluster = "; it is starting, or belongs to no cluster yet";

  MethodRouter(AccessGuard guard) {
    this.guard = guard;
  }

  @Override
  public void bind(String method, RpcHandler handler) {
    requireKnown(method);
    handlers.put(method, handler);
  }

  @Override
  public void bindStream(String method, StreamHandler handler) {
    requireKnown(method);
    streams.put(method, handler);
  }

  /** The node has waited for a cluster for so long that no playground or script is making one. */
  public void adviseInit() {
    withoutCluster = "; a new cluster needs 'flotilla init'";
  }

  /** Makes {@code port} answer every declared method from here. */
  void connect(GrpcServerHost port, AuditedCalls audit) {
    for (FileDescriptor file : FILES) {
      if (file.getPackage().equals(PUBLIC_PACKAGE)) {
        port.describe(file);
      }
      for (ServiceDescriptor service : file.getServices()) {
        service.getMethods().forEach(method -> connect(port, method, audit));
      }
    }
    port.bind(PASSED_ON, this::handle);
    port.offer(this::serves);
  }

  private void connect(GrpcServerHost port, MethodDescriptor method, AuditedCalls audit) {
    String name = nameOf(method);
    if (method.isClientStreaming() || method.isServerStreaming()) {
      port.bindStream(name, stream -> accept(name, stream));
    } else {
      port.bind(name, audit.around(method, this::handle));
    }
  }

  /** The port's methods are fixed before it opens, so an undeclared one would never be called. */
  private static void requireKnown(String method) {
    Check.that(KNOWN.contains(method), "%s is not declared", method);
  }

  private static Set<String> known() {
    Set<String> known = new TreeSet<>(List.of(PASSED_ON));
    for (FileDescriptor file : FILES) {
      for (ServiceDescriptor service : file.getServices()) {
        service.getMethods().forEach(method -> known.add(nameOf(method)));
      }
    }
    return known;
  }

  private static String nameOf(MethodDescriptor method) {
    return method.getService().getFullName() + "/" + method.getName();
  }

  private boolean serves(String service) {
    return handlers.keySet().stream().anyMatch(method -> method.startsWith(service + "/"));
  }

  private RpcFailure notServed(String method) {
    // Every initialized node serves the controller's calls.
    boolean isInitialized = handlers.containsKey(PublicApi.Controller.QUERY.name());
    String hint = isInitialized ? "" : withoutCluster;
    return new RpcFailure(
        RpcFailure.Code.UNAVAILABLE, "this node does not serve " + method + " now" + hint);
  }

  private void handle(Call call, RpcReply reply) {
    RpcHandler missing = (allowed, same) -> same.fail(notServed(allowed.method()));
    guard.handle(call, reply, handlers.getOrDefault(call.method(), missing));
  }

  private RpcStream.Listener accept(String method, RpcStream stream) {
    StreamHandler handler = streams.get(method);
    if (handler == null) {
      stream.fail(notServed(method));
      return DiscardingListener.LISTENER;
    }
    return guard.accept(method, stream, handler);
  }
}
