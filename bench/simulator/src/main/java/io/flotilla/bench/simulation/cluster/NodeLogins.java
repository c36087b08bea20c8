package io.flotilla.bench.simulation.cluster;

import io.flotilla.base.rpc.Logins;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.Secrets;
import io.flotilla.client.request.PublicApi;
import io.flotilla.raft.host.Seams;
import io.flotilla.shardctrler.access.AccessGuard;
import io.flotilla.shardctrler.access.KeyRights;
import io.flotilla.shardctrler.access.MethodRights;
import io.flotilla.shardctrler.users.Authenticator;
import io.flotilla.shardctrler.users.LocalUsers;
import io.flotilla.shardctrler.users.PasswordChecks;
import io.flotilla.shardctrler.users.RequestRates;
import io.flotilla.shardctrler.users.UsersConfig;
import io.flotilla.shardkv.service.message.OperationRights;
import io.flotilla.sim.Simulation;

/** The users, the logins and the guard of one life of a node, as a server with TLS has them. */
record NodeLogins(LocalUsers users, Logins logins, AccessGuard guard) {
  static NodeLogins start(Simulation simulation, Seams seams, UsersConfig limits) {
    EventLoop loop = seams.loop();
    LocalUsers users = new LocalUsers(loop, limits);
    Logins logins =
        new Authenticator(
            loop,
            users,
            new PasswordChecks(loop, seams.fileLoop(), Secrets::matches, limits),
            new RequestRates(loop, seams.meter(), limits),
            () -> simulation.now() / 1_000_000,
            seams.meter());
    KeyRights keys = new KeyRights(OperationRights::admit, OperationRights::checkKeys);
    AccessGuard guard =
        new AccessGuard(
            loop, new MethodRights(new RequestRates(loop, seams.meter(), limits), keys));
    users.onChange(guard::recheck);
    seams
        .server()
        .bind(
            PublicApi.Users.SELF.name(),
            (call, reply) -> reply.answer(users.self(call.access().name()).toByteString()));
    return new NodeLogins(users, logins, guard);
  }
}
