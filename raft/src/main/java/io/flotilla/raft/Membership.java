package io.flotilla.raft;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * The members of a group, by ascending {@link ReplicaNumber}.
 *
 * <p>Stored in an entry of kind {@link Entry.Kind#MEMBERSHIP}. It takes effect when that entry is
 * appended, committed or not (section 6).
 *
 * @param voters the voters; in a joint membership the incoming ones
 * @param outgoing the old voters of a joint membership; empty otherwise. A replica that is also a
 *     learner is being demoted: it votes until the joint membership ends
 * @param learners receive the log but are not part of any quorum
 * @param decision sequence number of the request that led to this membership; a superseded request
 *     has no effect. 0 if requests are not numbered
 */
public record Membership(
    List<Integer> voters, List<Integer> outgoing, List<Integer> learners, int decision) {
  /** Maximum members of each kind. Bounds the lists parsed from untrusted bytes. */
  public static final int MEMBERS_MAX = 1_024;

  /** No members. A replica that joins later starts with this and cannot campaign. */
  public static final Membership NONE = new Membership(List.of(), List.of(), List.of());

  private static final int NUMBER_BYTES = 4;

  /** Three lists with their sizes, and the decision. */
  private static final int BYTES_MAX = (3 * (MEMBERS_MAX + 1) + 1) * NUMBER_BYTES;

  public Membership {
    voters = voters.stream().sorted().distinct().toList();
    outgoing = outgoing.stream().sorted().distinct().toList();
    learners = learners.stream().sorted().distinct().toList();
    Check.that(learners.stream().noneMatch(voters::contains), "learners that vote");
  }

  /** A membership without a decision number. */
  public Membership(List<Integer> voters, List<Integer> outgoing, List<Integer> learners) {
    this(voters, outgoing, learners, 0);
  }

  /** A membership of voters only. */
  public static Membership of(List<Integer> voters) {
    return new Membership(voters, List.of(), List.of());
  }

  /** Reads what {@link #toBytes} wrote; empty if the bytes are no membership. */
  public static Optional<Membership> parse(ByteString bytes) {
    if (bytes.size() % NUMBER_BYTES != 0 || bytes.size() > BYTES_MAX) {
      return Optional.empty();
    }
    List<List<Integer>> lists = new ArrayList<>();
    int at = 0;
    while (at < bytes.size() && lists.size() < 3) {
      int count = number(bytes, at);
      at += NUMBER_BYTES;
      if (count < 0 || count > (bytes.size() - at) / NUMBER_BYTES) {
        return Optional.empty();
      }
      List<Integer> nodes = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        nodes.add(number(bytes, at));
        at += NUMBER_BYTES;
      }
      lists.add(nodes);
    }
    boolean isWhole =
        lists.size() == 3
            && bytes.size() - at <= NUMBER_BYTES
            && lists.stream().allMatch(nodes -> nodes.stream().allMatch(node -> node >= 1))
            && lists.get(2).stream().noneMatch(lists.get(0)::contains);
    int decision = at < bytes.size() ? number(bytes, at) : 0;
    return isWhole
        ? Optional.of(new Membership(lists.get(0), lists.get(1), lists.get(2), decision))
        : Optional.empty();
  }

  /** The data of a membership entry. Decision 0 is omitted. */
  public ByteString toBytes() {
    int numbers = 3 + voters.size() + outgoing.size() + learners.size() + (decision == 0 ? 0 : 1);
    byte[] bytes = new byte[NUMBER_BYTES * numbers];
    int at = 0;
    for (List<Integer> nodes : List.of(voters, outgoing, learners)) {
      at = put(bytes, at, nodes.size());
      for (int node : nodes) {
        at = put(bytes, at, node);
      }
    }
    if (decision != 0) {
      put(bytes, at, decision);
    }
    return ByteString.copyFrom(bytes);
  }

  /** Whether two majorities are needed now (section 6). */
  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /** Whether {@code node} has a vote, in whichever half. */
  public boolean isVoter(int node) {
    return voters.contains(node) || outgoing.contains(node);
  }

  /**
   * Whether the replicas that are {@code present} form a majority, of both halves if it is joint.
   */
  public boolean hasQuorum(IntPredicate present) {
    return isMajority(voters, present) && (!isJoint() || isMajority(outgoing, present));
  }

  /** All voters of both halves, ascending. */
  public List<Integer> electorate() {
    TreeSet<Integer> electorate = new TreeSet<>(voters);
    electorate.addAll(outgoing);
    return List.copyOf(electorate);
  }

  /** All voters and learners, ascending. */
  public List<Integer> all() {
    TreeSet<Integer> all = new TreeSet<>(voters);
    all.addAll(outgoing);
    all.addAll(learners);
    return List.copyOf(all);
  }

  /** The membership that follows this joint one. */
  public Membership withoutOutgoing() {
    return new Membership(voters, List.of(), learners, decision);
  }

  /** The same members with decision {@code number}. */
  public Membership decidedBy(int number) {
    return new Membership(voters, outgoing, learners, number);
  }

  private static boolean isMajority(List<Integer> all, IntPredicate present) {
    return 2 * all.stream().filter(present::test).count() > all.size();
  }

  private static int number(ByteString bytes, int at) {
    int number = 0;
    for (int i = 0; i < NUMBER_BYTES; i++) {
      number = (number << 8) | (bytes.byteAt(at + i) & 0xff);
    }
    return number;
  }

  private static int put(byte[] bytes, int at, int number) {
    for (int i = 0; i < NUMBER_BYTES; i++) {
      bytes[at + i] = (byte) (number >>> (8 * (NUMBER_BYTES - 1 - i)));
    }
    return at + NUMBER_BYTES;
  }
}
