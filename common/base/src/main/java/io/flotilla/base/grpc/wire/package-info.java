/**
 * The frames between nodes. {@code GrpcWire} is the peer port, with a {@code WireLink} to each
 * peer.
 */
package io.flotilla.base.grpc.wire;
