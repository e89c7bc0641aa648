/**
 * Does a region schedule correctly, whatever happens to its servers, nodes and jobs?
 *
 * <p>Runs the production log, state and agents of three servers on the machines of the Raft simulation, with simple
 * clients and an operator ({@link dev.steppe.sim.engine.EngineSimulation}), or with workers that run pipelines
 * ({@link dev.steppe.sim.engine.PipelineSimulation}). The checkers use only the public reads of a view and compare
 * records by value. Owned by the calling thread. Not here: the production client and rollouts over regions
 * ({@code sim.region}).
 */
@NullMarked
package dev.steppe.sim.engine;

import org.jspecify.annotations.NullMarked;
