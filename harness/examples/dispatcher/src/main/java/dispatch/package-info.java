/**
 * A service of three instances, each with an engine and a worker: {@code Instance}, {@code RemoteWorker} and the tasks
 * in {@code Films}. The other classes are its {@code Trial}.
 */
package dispatch;
