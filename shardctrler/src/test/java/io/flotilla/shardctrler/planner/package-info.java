/** Tests the planner against a model that carries out its steps. */
package io.flotilla.shardctrler.planner;
