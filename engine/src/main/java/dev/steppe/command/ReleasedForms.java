package dev.steppe.command;

import dev.steppe.command.Command.Dispatch;
import dev.steppe.command.Command.DispatchJob;
import dev.steppe.command.Command.DispatchJobs;
import dev.steppe.command.Command.DispatchNamed;
import dev.steppe.command.Command.DispatchWithPriority;
import dev.steppe.command.Command.ReleasedForm;
import dev.steppe.command.Command.ReportAllocations;
import dev.steppe.command.Command.ReportNodes;
import dev.steppe.command.Command.ScaleWithEvent;
import dev.steppe.command.Command.StageWithSource;
import dev.steppe.command.Command.Submit;
import dev.steppe.command.Command.SubmitJob;
import dev.steppe.command.Command.SubmitJobs;
import dev.steppe.command.Command.SubmitJobsWithSources;
import dev.steppe.command.Command.SubmitWithPriority;
import dev.steppe.command.Command.SubmitWithSource;
import dev.steppe.model.job.Opaque;

/** Translates each {@link ReleasedForm} into the command that has replaced it. Stateless, any thread. */
final class ReleasedForms {
    private ReleasedForms() {}

    static Command current(ReleasedForm form) {
        return switch (form) {
            case SubmitJob submit -> new Submit(item(submit));
            case SubmitJobs batch ->
                new Submit(batch.jobs().stream().map(ReleasedForms::item).toList());
            case SubmitWithSource submit -> new Submit(item(submit));
            case SubmitJobsWithSources batch ->
                new Submit(batch.jobs().stream().map(ReleasedForms::item).toList());
            case SubmitWithPriority submit ->
                new Submit(item(submit.submission()).with(Submission.EVAL_PRIORITY, submit.evalPriority()));
            case StageWithSource stage -> stage.stage().withSource(stage.source());
            // Earlier releases refused an empty event as unreadable, but the option would treat it as no event.
            case ScaleWithEvent scale ->
                scale.scaling().withEvent(scale.event().lengthBytes() == 0 ? Opaque.of("?") : scale.event());
            case DispatchJob dispatch -> new Dispatch(item(dispatch));
            case DispatchNamed named -> new Dispatch(item(named.dispatch()).named(named.name()));
            case DispatchWithPriority dispatch ->
                new Dispatch(
                        dispatch.name().isEmpty()
                                ? item(dispatch)
                                : item(dispatch).named(dispatch.name()));
            case DispatchJobs batch ->
                new Dispatch(batch.dispatches().stream()
                        .map(dispatch -> item(dispatch).named(dispatch.name()))
                        .toList());
            case ReportAllocations report -> Command.Report.of(item(report));
            case ReportNodes batch ->
                Command.Report.batch(
                        batch.reports().stream().map(ReleasedForms::item).toList());
        };
    }

    private static Submission item(SubmitJob form) {
        return new Submission(form.job(), form.checkIndex(), form.submitTimeMs());
    }

    private static Submission item(SubmitWithSource form) {
        return item(form.submission()).with(Submission.SOURCE, form.source());
    }

    static ChildRequest item(DispatchJob form) {
        return new ChildRequest(form.parent(), form.meta(), form.payload(), form.submitTimeMs());
    }

    private static ChildRequest item(DispatchWithPriority form) {
        return item(form.dispatch()).with(ChildRequest.PRIORITY, form.priority());
    }

    private static NodeReport item(ReportAllocations form) {
        return new NodeReport(
                form.nodeId(), form.reports().stream().map(ReleasedForms::item).toList());
    }

    private static ReportItem item(ReportAllocations.Report form) {
        return new ReportItem(form.id(), form.client(), form.health(), form.tasks()).withEnding(form.ending());
    }
}
