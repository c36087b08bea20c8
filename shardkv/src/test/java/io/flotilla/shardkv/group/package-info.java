/** Tests of a data group's state machine and its codecs. */
package io.flotilla.shardkv.group;
