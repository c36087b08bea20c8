package io.flotilla.shardctrler.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.command.CtrlResult.Leased;
import io.flotilla.shardctrler.command.CtrlResult.Refused;
import java.util.List;

/**
 * Applies the controller's log: decodes each command, runs its rule and returns the result. Owned
 * by the loop of the controller's group.
 */
public final class ControllerMachine {
  private final int shardCount;
  private final int understood;
  private ControllerState state;

  /**
   * A machine before its first command, on a release that knows levels up to {@code understood}.
   */
  public ControllerMachine(String cluster, int shardCount, int understood) {
    this.shardCount = shardCount;
    this.understood = understood;
    this.state = new ControllerState(shardCount, new SessionBlocks(SessionBlocks.firstOf(cluster)));
  }

  /** A copy of {@code state}, on which a dry run can apply its commands. */
  public static ControllerMachine copyOf(ControllerState state) {
    ControllerMachine copy =
        new ControllerMachine("", state.map().shardCount(), state.featureLevel());
    copy.decode(StateCodec.encode(state));
    return copy;
  }

  /** The state now; another object after {@link #decode}. */
  public ControllerState state() {
    return state;
  }

  /**
   * Applies one log entry. An unknown command stops the replica: newer replicas apply it, so
   * skipping it would diverge.
   */
  public CtrlResult apply(ByteString entry) {
    try {
      CtrlCommand command = CommandCodec.decode(entry);
      if (command instanceof CtrlCommand.RaiseLevel raise && raise.level() > understood) {
        throw new InvalidProtocolBufferException("feature level " + raise.level());
      }
      return apply(command);
    } catch (InvalidProtocolBufferException unreadable) {
      throw new AssertionError(
          "the log has a command that this release does not know: install a newer one", unreadable);
    }
  }

  /** The whole state as bytes: equal states give equal bytes. */
  public ByteString encode() {
    return StateCodec.encode(state);
  }

  /** Replaces the state by what {@link #encode} gave. */
  public void decode(ByteString bytes) {
    state = StateCodec.decode(bytes, shardCount);
  }

  CtrlResult apply(CtrlCommand command) {
    if (command instanceof CtrlCommand.Placement placement) {
      return new PlacementRules(state).apply(placement.command());
    }
    if (command instanceof CtrlCommand.ChangeUser user) {
      return UserCommands.apply(state, user);
    }
    CtrlResult result = dispatch(command);
    if (state.placement().isEnabled() && !(result instanceof Refused)) {
      new PlacementRules(state).recordManual(command);
    }
    return result;
  }

  private CtrlResult dispatch(CtrlCommand command) {
    ShardRules shards = new ShardRules(state);
    ReplicaRules replicas = new ReplicaRules(state, shards);
    GroupRules groups = new GroupRules(state, shards, replicas);
    MoveRules moves = new MoveRules(state, shards, groups);
    if (command instanceof CtrlCommand.Register register) {
      return groups.register(register);
    } else if (command instanceof CtrlCommand.RaiseLevel raise) {
      return new LevelRules(state, shards).raise(raise);
    } else if (command instanceof CtrlCommand.Found found) {
      return groups.found(found);
    } else if (command instanceof CtrlCommand.Join join) {
      return groups.join(join);
    } else if (command instanceof CtrlCommand.Leave leave) {
      return groups.leave(leave);
    } else if (command instanceof CtrlCommand.Abandon abandon) {
      return groups.abandon(abandon);
    } else if (command instanceof CtrlCommand.Assign assign) {
      return shards.assign(assign);
    } else if (command instanceof CtrlCommand.AssignAll all) {
      return shards.assignAll(all);
    } else if (command instanceof CtrlCommand.RaiseEpochs raise) {
      return shards.raiseEpochs(raise.epoch());
    } else if (command instanceof CtrlCommand.RecordSite site) {
      return state.sites().note(site.note()) ? shards.changed() : new Refused(OtherSites.FULL);
    } else if (command instanceof CtrlCommand.ForgetSite site) {
      state.sites().forget(site.cluster());
      return shards.changed();
    } else if (command instanceof CtrlCommand.Rebalance) {
      return shards.rebalance();
    } else if (command instanceof CtrlCommand.Pin pin) {
      return shards.pin(pin);
    } else if (command instanceof CtrlCommand.Cancel cancel) {
      return state.replacements.find(cancel.move()).isPresent()
          ? replicas.giveUp(new CtrlCommand.GiveUp(cancel.move(), "cancelled"))
          : moves.cancel(cancel.move());
    } else if (command instanceof CtrlCommand.Replace replace) {
      return replicas.replace(replace);
    } else if (command instanceof CtrlCommand.Drain drain) {
      return replicas.drain(drain);
    } else if (command instanceof CtrlCommand.Settle settle) {
      return replicas.settle(settle);
    } else if (command instanceof CtrlCommand.GiveUp giveUp) {
      return replicas.giveUp(giveUp);
    } else if (command instanceof CtrlCommand.StartMoves start) {
      return moves.start(start);
    } else if (command instanceof CtrlCommand.CommitMoves commit) {
      return moves.commit(commit);
    } else if (command instanceof CtrlCommand.AbortMove abort) {
      return moves.abort(abort);
    } else if (command instanceof CtrlCommand.Acknowledge acknowledge) {
      return moves.acknowledge(acknowledge);
    } else if (command instanceof CtrlCommand.LeaseBlock lease) {
      return lease(lease);
    } else if (command instanceof CtrlCommand.AdvanceTime time) {
      state.blocks.advance(time.elapsedNanos(), time.spanNanos());
      return shards.changed();
    }
    throw new AssertionError("no rule for " + command);
  }

  /** Where a rebalance would put each shard now; nothing changes. At least one group must stay. */
  public List<Integer> plannedTargets() {
    return ShardRules.planned(state);
  }

  private CtrlResult lease(CtrlCommand.LeaseBlock lease) {
    NodeAddress node = state.nodes().get(lease.node());
    if (node == null || node.store() != lease.store()) {
      return new Refused("node " + lease.node() + " has not registered");
    }
    if (state.blocks.isFull()) {
      return new Refused("too many blocks of sessions are in use");
    }
    return new Leased(state.blocks.issue(lease.elapsedNanos()));
  }
}
