/**
 * A leader's part in expiry: it finds the time and proposes removals. The rules decide what is
 * removed.
 *
 * <pre>
 * VoterClocks, ClockQuorum  read the voters' wall clocks; their median
 * ClockWatch                notices jumps and pauses of this node's clocks
 * GroupTime                 that time, as the service sees it
 * SteadyClock               this node's clock, without steps that have not lasted
 * GroupClock, Downtime      date a group's commands with its time and its outages
 * ShardPauses               finds the outages that stalled moves cause
 * ArrivedOutages            keeps the outages that came with shards
 * Reaper                    proposes the removal of a group's due keys
 * ReapScheduler             paces the reapers of a node while it has clients
 * </pre>
 */
package io.flotilla.shardkv.expiry;
