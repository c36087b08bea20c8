package io.flotilla.bench.simulation.lab;

import io.flotilla.raft.Entry;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.log.HardState;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.core.ready.Outbound;
import io.flotilla.raft.core.ready.Ready;
import io.flotilla.sim.Simulation;

/** Prints what the servers of a group send, store and apply, in the words of the paper. */
record Transcript(Story story, Simulation simulation) {
  void sent(int from, Outbound out) {
    Message message = out.message();
    story.message(
        simulation.now(),
        "S" + from + " -> S" + out.to(),
        "%s, term %d%s",
        message.getClass().getSimpleName(),
        message.term(),
        fields(message));
  }

  void stored(int id, HardState before, Ready ready) {
    ready
        .hardState()
        .filter(state -> state.term() != before.term() || state.vote() != before.vote())
        .ifPresent(
            state -> does(id, "has term " + state.term() + vote(state.vote()) + " on its disk"));
    ready.entries().forEach(entry -> does(id, "has entry " + entry.index() + " on its disk"));
  }

  void applied(int id, Entry entry) {
    does(id, "knows that entry " + entry.index() + " is committed, and applies it");
  }

  private void does(int id, String what) {
    story.message(simulation.now(), "S" + id, "%s", what);
  }

  private static String vote(int id) {
    return id == 0 ? "" : " and its vote for S" + id;
  }

  private static String fields(Message message) {
    if (message instanceof Message.PreVote ask) {
      return ": would you vote for me in term " + ask.campaignTerm() + "?";
    } else if (message instanceof Message.PreVoteReply reply) {
      return reply.granted() ? ": yes" : ": no";
    } else if (message instanceof Message.RequestVote ask) {
      return ": my log ends at " + text(ask.last());
    } else if (message instanceof Message.VoteReply reply) {
      return reply.granted() ? ": granted" : ": refused";
    } else if (message instanceof Message.AppendEntries append) {
      int count = append.entries().size();
      String entries = count == 1 ? "entry " + append.lastIndex() : count + " entries";
      return ": " + entries + " after " + text(append.previous()) + ", commit " + append.commit();
    } else if (message instanceof Message.AppendReply reply) {
      return reply.accepted() ? ": my log matches up to index " + reply.index() : ": refused";
    }
    return message instanceof Message.Heartbeat beat ? ": commit " + beat.commit() : "";
  }

  private static String text(LogPosition position) {
    return "index " + position.index() + " of term " + position.term();
  }
}
