/** A render farm on the layer of tasks, with limits, retries and a restart of its engine. */
package farm;
