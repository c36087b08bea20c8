package io.flotilla.sim;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import java.util.Optional;

/** One unary call: delivered at most once, completed exactly once. */
final class SimCall {
  private final SimNetwork network;
  private final Simulation simulation;
  private final SimNode caller;
  private final ProcessRun callerLife;
  private final String address;
  private final String method;
  private final ByteString request;
  private final RpcReply reply;
  private final long timeoutNanos;
  private final long deadlineNanos;
  private final long dropsBefore;
  private Optional<Answering> answering = Optional.empty();
  private boolean settled;

  /** The reply that the server's handler completes. It fails the call if the server dies first. */
  private final class Answering implements RpcReply, ProcessRun.Connection {
    private final SimNode server;
    private final ProcessRun serverLife;
    private boolean completed;

    Answering(SimNode server, ProcessRun serverLife) {
      this.server = server;
      this.serverLife = serverLife;
    }

    @Override
    public CallerMemory memory() {
      return server.callerMemory();
    }

    @Override
    public void answer(ByteString response) {
      complete(response, () -> reply.answer(response));
    }

    @Override
    public void fail(RpcFailure failure) {
      // UNSENT from a server refers to its own onward call. For the caller it means "not executed".
      RpcFailure seen =
          failure.code() == RpcFailure.Code.UNSENT
              ? new RpcFailure(RpcFailure.Code.UNAVAILABLE, failure.message())
              : failure;
      complete(ByteString.EMPTY, () -> reply.fail(seen));
    }

    /** The server learns of a cancellation only from its own timeout. */
    @Override
    public void onCancelled(Runnable action) {
      simulation.schedule(
          simulation.now() + server.clock().toVirtual(Math.max(0, timeoutNanos)),
          serverLife,
          "asker gone",
          0,
          () -> {
            if (!completed) {
              server.transport().arrive(action);
            }
          });
    }

    @Override
    public void ended(ProcessRun dead, boolean silently) {
      if (!completed && !silently) {
        back(server, dead, ByteString.EMPTY, () -> reply.fail(noAnswer("connection reset")));
      }
    }

    @Override
    public void cut(int from, int to) {}

    boolean isAtWork() {
      return !completed && serverLife.isAlive();
    }

    private void complete(ByteString response, Runnable outcome) {
      Check.that(!completed, "%s answered twice", method);
      completed = true;
      serverLife.forget(this);
      if (serverLife.isAlive() && !network.isLost()) {
        back(server, serverLife, response, outcome);
      }
    }
  }

  SimCall(
      SimNetwork network,
      SimNode caller,
      String address,
      String method,
      ByteString request,
      long timeoutNanos,
      RpcReply reply) {
    this.network = network;
    this.simulation = network.simulation();
    this.caller = caller;
    this.callerLife = caller.life();
    this.dropsBefore = callerLife.shared.drops();
    this.address = address;
    this.method = method;
    this.request = request;
    this.reply = reply;
    this.timeoutNanos = timeoutNanos;
    this.deadlineNanos = simulation.now() + caller.clock().toVirtual(Math.max(0, timeoutNanos));
  }

  void send() {
    simulation.schedule(
        deadlineNanos,
        callerLife,
        "ask timeout",
        0,
        () -> settle(() -> reply.fail(noAnswer("timed out"))));
    keepAlive();
    if (!callerLife.shared.isDead(address, simulation.now()) && !network.isLost()) {
      long arrival =
          simulation.now()
              + network.delayNanos(request.size())
              + network.longDelayNanos()
              + network.callJitterNanos();
      network.carry(
          callerLife, network.wayTo(caller, address), arrival, "ask", request, this::arrived);
    }
  }

  /** A call with a long timeout ends early if its request or its answer is lost. */
  private void keepAlive() {
    long checkNanos = simulation.now() + SharedConnections.KEEPALIVE_NANOS;
    if (checkNanos < deadlineNanos && !settled) {
      simulation.schedule(checkNanos, callerLife, "keepalive", 0, this::checkAlive);
    }
  }

  private void checkAlive() {
    boolean isAtWork =
        answering.filter(Answering::isAtWork).isPresent() || network.holds(caller, address);
    if (isAtWork && !isDropped()) {
      keepAlive();
    } else {
      settleSoon(noAnswer("keepalive failed"));
    }
  }

  private void arrived() {
    if (settled && simulation.now() > deadlineNanos && network.random().nextBoolean()) {
      // The caller has timed out, and its cancellation overtook the request.
      return;
    }
    if (network.serverAt(address).isEmpty()) {
      settleSoon(new RpcFailure(RpcFailure.Code.UNSENT, "unknown address " + address));
      return;
    }
    SimRpcServer server = network.serverAt(address).get();
    if (network.isCut(caller.ordinal(), server.node().ordinal())
        || network.isClosed(address, caller)) {
      return;
    }
    if (!server.isOpen()) {
      refused(server);
    } else if (server.handler(method).isEmpty()) {
      RpcFailure unknown = server.unbound(method);
      back(server.node(), server.life(), ByteString.EMPTY, () -> reply.fail(unknown));
    } else {
      Answering served = new Answering(server.node(), server.life());
      answering = Optional.of(served);
      server.life().keep(served);
      // The timeout is sent as a duration, so a delayed request arrives with all of it left.
      Call call = new Call(method, request, timeoutNanos, caller.name());
      server.node().transport().arrive(() -> server.handler(method).get().handle(call, served));
    }
  }

  /** A machine that runs refuses at once; one that is off says nothing. */
  private void refused(SimRpcServer server) {
    if (!server.isSilent()) {
      RpcFailure refusal = new RpcFailure(RpcFailure.Code.UNSENT, "connection refused");
      back(server.node(), callerLife, ByteString.EMPTY, () -> reply.fail(refusal));
    }
  }

  private void back(SimNode from, ProcessRun fromLife, ByteString response, Runnable outcome) {
    long arrival =
        simulation.now() + network.delayNanos(response.size()) + network.longDelayNanos();
    network.carry(
        fromLife,
        new SimNetwork.Way(from, caller),
        arrival,
        "answer",
        response,
        () -> {
          if (!network.isCut(from.ordinal(), caller.ordinal()) && !isDropped()) {
            settle(outcome);
          }
        });
  }

  private boolean isDropped() {
    return callerLife.shared.drops() != dropsBefore;
  }

  private void settleSoon(RpcFailure failure) {
    settle(() -> reply.fail(failure));
  }

  private void settle(Runnable outcome) {
    if (!settled && callerLife.isAlive()) {
      settled = true;
      caller.transport().arrive(outcome);
    }
  }

  private static RpcFailure noAnswer(String why) {
    return new RpcFailure(RpcFailure.Code.NO_ANSWER, why);
  }
}
