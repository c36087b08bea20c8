package io.flotilla.shardctrler.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.Access.Role;
import io.flotilla.base.rpc.BackupAccess;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.internal.v1.PinRequest;
import io.flotilla.internal.v1.TakeCutRequest;
import io.flotilla.shardctrler.users.Login;
import io.flotilla.shardctrler.users.RequestRates;
import io.flotilla.v1.FeedRequest;
import io.flotilla.v1.KvOuterClass;
import io.flotilla.v1.Operation;
import io.flotilla.v1.TransactRequest;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.ViewGetRequest;
import io.flotilla.v1.ViewScanRequest;
import io.flotilla.v1.WatchKeysRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a user needs for each method of the client port. A method that is not listed is for nodes.
 */
public final class MethodRights {
  /** These streams carry many requests, and check each one themselves. */
  static final List<String> SELF_CHECKING =
      List.of("flotilla.v1.Kv/Batch", "flotilla.v1.Watches/Poll");

  static final String CHANGE_USER = "flotilla.v1.Users/Change";
  static final String EXPORT_USERS = "flotilla.v1.Users/Export";

  /** A node answers this one from its own copy of the users. */
  public static final String SELF = "flotilla.v1.Users/Self";

  private static final String PUBLIC = "flotilla.v1.";
  private static final String INTERNAL = "flotilla.internal.v1.";

  private final Map<String, Rule> rules = new TreeMap<>();
  private final RequestRates lookups;
  private final KeyRights keys;

  private interface Rule {
    Optional<RpcFailure> check(Access access, ByteString request)
        throws InvalidProtocolBufferException;
  }

  /**
   * @param lookups limits the calls for maps and sessions, which a user's own load must not starve
   */
  public MethodRights(RequestRates lookups, KeyRights keys) {
    this.keys = keys;
    this.lookups = lookups;
    addKeys();
    addViews();
    addCluster();
  }

  /** The listed methods. */
  public Set<String> methods() {
    return new TreeSet<>(rules.keySet());
  }

  Optional<RpcFailure> check(String method, Access access, ByteString request) {
    try {
      return rules.getOrDefault(method, MethodRights::node).check(access, request);
    } catch (InvalidProtocolBufferException malformed) {
      return Optional.of(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, "malformed request"));
    }
  }

  private void addKeys() {
    // A call whose request is a case of Operation needs what that case needs.
    for (Descriptors.MethodDescriptor method :
        KvOuterClass.getDescriptor().findServiceByName("Kv").getMethods()) {
      Operation.getDescriptor().getFields().stream()
          .filter(
              field ->
                  field.getContainingOneof() != null
                      && field.getMessageType().equals(method.getInputType()))
          .forEach(field -> add(operation(field), PUBLIC + "Kv", method.getName()));
    }
    add(this::lookup, PUBLIC + "Kv", "OpenSession");
    add(
        (access, request) ->
            keys.transaction()
                .apply(TransactRequest.parseFrom(request), access)
                .or(() -> access.charge(1)),
        PUBLIC + "Kv",
        "Transact");
    add(MethodRights::node, INTERNAL + "Transactions", "Settle");
    // The service checks each operation.
    add((access, request) -> access.checkLogin(), PUBLIC + "Kv", "Execute");
    SELF_CHECKING.forEach(method -> rules.put(method, (access, request) -> access.checkLogin()));
    add(MethodRights::watch, PUBLIC + "Watches", "Watch");
    add(
        (access, request) ->
            BackupAccess.checkRead(access, FeedRequest.parseFrom(request).getPrefix()),
        PUBLIC + "Watches",
        "Feed");
    add(MethodRights::node, INTERNAL + "Kv", "Execute");
    add(MethodRights::node, INTERNAL + "Clock", "Read");
    add(MethodRights::node, INTERNAL + "RedisCluster", "Describe");
    add(this::cut, INTERNAL + "Cuts", "Take");
    add(MethodRights::node, INTERNAL + "Cuts", "Coordinate", "Round");
  }

  /** The name of a view gives no right: each read needs what it needs outside a view. */
  private void addViews() {
    add(this::anyRight, PUBLIC + "Views", "Open", "KeepAlive", "Close");
    add(this::anyRight, INTERNAL + "Pins", "Keep", "Drop");
    add(
        (access, request) ->
            read(access, Operation.newBuilder().setGet(ViewGetRequest.parseFrom(request).getGet())),
        PUBLIC + "Views",
        "Get");
    add(
        (access, request) ->
            read(
                access,
                Operation.newBuilder().setScan(ViewScanRequest.parseFrom(request).getScan())),
        PUBLIC + "Views",
        "Scan",
        "Count");
    add(
        (access, request) ->
            read(
                access,
                Operation.newBuilder().mergeFrom(PinRequest.parseFrom(request).getOperation())),
        INTERNAL + "Pins",
        "Read");
  }

  private Optional<RpcFailure> read(Access access, Operation.Builder operation) {
    return keys.operation().apply(operation.build(), access);
  }

  private void addCluster() {
    Rule admin = (access, request) -> admin(access);
    add(this::lookup, PUBLIC + "Controller", "Query", "WatchAfter");
    add((access, request) -> access.checkLogin(), PUBLIC + "Controller", "Watch");
    add(
        admin,
        PUBLIC + "Controller",
        "Join",
        "Leave",
        "Abandon",
        "Move",
        "Rebalance",
        "Cancel",
        "Pin",
        "Unpin");
    add(
        admin,
        PUBLIC + "Controller",
        "Replace",
        "Drain",
        "TransferLeader",
        "SetPlacement",
        "ForgetNode",
        "RaiseEpochs");
    add(admin, PUBLIC + "Controller", "Moves", "Nodes", "Placement");
    add(admin, PUBLIC + "Users", "List");
    rules.put(SELF, (access, request) -> access.checkLogin());
    rules.put(CHANGE_USER, MethodRights::changeUser);
    // An interrupted init has no controller yet. A node that has a cluster changes nothing on Init.
    add(
        (access, request) -> access.checkLogin().filter(RpcFailure::isDenial),
        INTERNAL + "Node",
        "Hello");
    add((access, request) -> admin(access).filter(RpcFailure::isDenial), INTERNAL + "Node", "Init");
    // A backup records the cluster's id, which only the status has.
    Rule backup = (access, request) -> backup(access);
    add(backup, PUBLIC + "Controller", "Status");
    rules.put(EXPORT_USERS, backup);
    add(backup, INTERNAL + "Backup", "Open", "Page", "Rows", "Close");
    add(backup, INTERNAL + "Monitor", "BackupTaken");
    // The commands for verification and recovery call these.
    add(admin, INTERNAL + "Node", "Seats", "Replicas", "Links", "Profile", "Compact");
    add(admin, INTERNAL + "Audit", "Chains", "Digest", "Digests");
    add(admin, INTERNAL + "Monitor", "Health", "Events", "BundleFile");
    add(admin, INTERNAL + "Group", "Piece");
    add(admin, INTERNAL + "Recovery", "Evacuate");
    add(admin, INTERNAL + "Rebuild", "Seat", "Groups");
    add(
        MethodRights::node,
        INTERNAL + "Group",
        "Command",
        "Report",
        "TransferLeader",
        "ChangeMembers");
    add(
        MethodRights::node,
        INTERNAL + "Node",
        "Register",
        "LeaseBlock",
        "SyncUsers",
        "CompareUsers");
    add(MethodRights::node, INTERNAL + "Forward", "Controller");
    add(MethodRights::node, INTERNAL + "Relay", "Call", "Stream");
  }

  private void add(Rule rule, String service, String... methods) {
    for (String method : methods) {
      rules.put(service + "/" + method, rule);
    }
  }

  private Rule operation(FieldDescriptor field) {
    Parser<? extends Message> parser =
        ((Message) Operation.getDefaultInstance().getField(field)).getParserForType();
    return (access, request) ->
        keys.operation()
            .apply(
                Operation.newBuilder().setField(field, parser.parseFrom(request)).build(), access);
  }

  private Optional<RpcFailure> lookup(Access access, ByteString unused) {
    return access.checkLogin().or(() -> lookups.charge(access.number(), 1));
  }

  private Optional<RpcFailure> cut(Access access, ByteString request)
      throws InvalidProtocolBufferException {
    boolean isBackup = TakeCutRequest.parseFrom(request).getPins().getIsBackup();
    return anyRight(access, request).or(() -> isBackup ? backup(access) : Optional.empty());
  }

  private static Optional<RpcFailure> backup(Access access) {
    return access instanceof Login login ? login.checkBackup() : admin(access);
  }

  /** A cut shows no key, and whoever reads any keys needs cuts for views and feeds. */
  private Optional<RpcFailure> anyRight(Access access, ByteString request) {
    return (access instanceof Login login ? login.checkAnyRight() : access.checkLogin())
        .or(() -> lookup(access, request));
  }

  private static Optional<RpcFailure> watch(Access access, ByteString request)
      throws InvalidProtocolBufferException {
    WatchKeysRequest watch = WatchKeysRequest.parseFrom(request);
    return access.check(Role.READ, watch.hasPrefix() ? watch.getPrefix() : watch.getKey());
  }

  private static Optional<RpcFailure> changeUser(Access access, ByteString request)
      throws InvalidProtocolBufferException {
    UserChange change = UserChange.parseFrom(request);
    return switch (change.getChangeCase()) {
      case GRANT -> access.check(Role.ADMIN, change.getGrant().getPrefix());
      case REVOKE -> access.check(Role.ADMIN, change.getRevoke());
      case PASSWORD ->
          saltOfOwnPassword(access, change).isPresent() ? access.checkLogin() : admin(access);
      default -> admin(access);
    };
  }

  static Optional<ByteString> saltOfOwnPassword(Access access, UserChange change) {
    return access instanceof Login login ? login.saltOfOwnPassword(change) : Optional.empty();
  }

  private static Optional<RpcFailure> admin(Access access) {
    return access.check(Role.ADMIN, ByteString.EMPTY);
  }

  private static Optional<RpcFailure> node(Access unusedAccess, ByteString unusedRequest) {
    return Optional.of(
        new RpcFailure(RpcFailure.Code.PERMISSION_DENIED, "this call needs a node certificate"));
  }
}
