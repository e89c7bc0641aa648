package dev.steppe.cli.tools;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.cli.agent.StopSignal;
import dev.steppe.console.OutputOptions;
import dev.steppe.demo.DemoRun;
import dev.steppe.model.job.Job;

/** {@code steppe demo --ui}: prints where the rollout can be watched, and waits for Ctrl-C. */
record DemoAudience(Job job, OutputOptions output) implements DemoRun.Audience {
    @Override
    public void watch(String address) throws InterruptedException {
        StopSignal signal = StopSignal.install();
        String name = AgentClient.encoded(job.key().id()) + "@" + job.key().namespace();
        String path = job.multiregion() == null ? "/ui/jobs/" + name + "/deployments" : "/ui/rollouts/" + name;
        output.print(() -> "", out -> out.println(address + path));
        output.inform("Open this address to watch and steer the rollout of version 1. Ctrl-C ends the demo.");
        signal.await();
    }
}
