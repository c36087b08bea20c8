/**
 * Holds the calls that must wait, within bounds and fairly among users.
 *
 * <pre>
 * WaitingRoom    has one queue for each reason
 * ├ WaitQueue    holds each WaitingCall until it may go on
 * │ └ FairQueue  the turns of users, and of their connections
 * └ TaskLimiter  limits concurrent tasks
 * Pacer          limits a rate, and lets small work overtake large work
 * </pre>
 */
package io.flotilla.shardkv.service.queue;
