/** Serves client calls on a data node: validation, admission, reads, writes and parked calls. */
package io.flotilla.shardkv.service;
