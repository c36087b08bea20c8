/**
 * Streams as native frames on a connection of their own, which cost far less than gRPC. This code
 * runs in the simulator. Each object belongs to the loop of its sockets.
 *
 * <pre>
 * FramedRpc          the calling side; remembers the addresses that need gRPC
 * ├ Opening          chooses between frames and gRPC for one stream
 * └ OpenedStream     the caller's handshake
 * FramedServer       the accepting side, with its handshake and the login
 * FramedStream       an open stream of either side: its window, its liveness and its end
 * ├ Frame            the format
 * ├ FrameReader      finds the frames in bytes
 * └ FrameLimits      sizes and times
 * </pre>
 */
package io.flotilla.base.frames;
