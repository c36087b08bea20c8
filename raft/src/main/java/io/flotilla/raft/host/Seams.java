package io.flotilla.raft.host;

import io.flotilla.base.Meter;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.Wire;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.EventLoop;
import java.util.random.RandomGenerator;

/**
 * A node's access to the outside: real in a server, simulated in a simulation.
 *
 * @param loop owns the groups and all other mutable state of the node
 * @param logLoop runs only the write-ahead log's blocking calls
 * @param fileLoop runs checkpoint and snapshot I/O, so that the log never waits for it
 * @param readLoop runs checkpoint reads, so that they wait neither for writes nor, as unordered
 *     tasks, for each other
 * @param disk the node's directory
 * @param rpc requests to other processes
 * @param server the client port; methods are bound before it opens
 * @param wire frames to and from peers
 * @param random the node's only source of randomness
 * @param meter records metrics
 */
public record Seams(
    EventLoop loop,
    EventLoop logLoop,
    EventLoop fileLoop,
    EventLoop readLoop,
    Disk disk,
    Rpc rpc,
    RpcServer server,
    Wire wire,
    RandomGenerator random,
    Meter meter) {}
