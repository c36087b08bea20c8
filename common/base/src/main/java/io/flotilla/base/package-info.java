/** Code that every package may use: seams, assertions, shard arithmetic, metrics. */
package io.flotilla.base;
