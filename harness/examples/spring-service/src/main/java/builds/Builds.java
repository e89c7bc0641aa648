package builds;

import dev.steppe.api.*;
import dev.steppe.model.job.*;
import dev.steppe.model.node.*;
import dev.steppe.model.placement.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.*;

@RestController
record Builds(Engine engine) {
    @PutMapping("/runners/{runner}")
    CompletableFuture<ResponseEntity<String>> join(@PathVariable String runner, @RequestParam int slots) {
        Node node = Node.of(runner, "ci", Resources.cores(16).memoryGib(64).diskGib(500));
        return engine.register(node.withAmount("slots", slots)).thenApply(Builds::response);
    }

    @PutMapping("/builds/{build}")
    CompletableFuture<ResponseEntity<String>> submit(@PathVariable String build) {
        Task task = Task.of("make", Resources.cores(2).memoryGib(4)).withAmount("slots", 1);
        return engine.submit(Job.batch(build, TaskGroup.of("build", 1, task))).thenApply(Builds::response);
    }

    @GetMapping("/builds/{build}")
    ResponseEntity<Progress.Outcome> outcome(@PathVariable String build) {
        return ResponseEntity.of(engine.view().progress(JobKey.of(build)).map(Progress::outcome));
    }

    @GetMapping("/runners/{runner}")
    List<String> work(@PathVariable String runner) {
        return engine.view().allocationsOn(runner).stream().map(each -> each.slot().job().id()).toList();
    }

    @PostMapping("/runners/{runner}/{build}")
    CompletableFuture<ResponseEntity<String>> end(
            @PathVariable String runner, @PathVariable String build, @RequestParam int exit) {
        return engine.view().allocationsOn(runner).stream()
                .filter(each -> each.slot().job().id().equals(build))
                .findFirst()
                .map(Allocation::id)
                .map(id -> exit == 0 ? AllocationReport.complete(id) : AllocationReport.failed(id, "exit " + exit))
                .map(report -> engine.report(runner, List.of(report)).thenApply(Builds::response))
                .orElse(CompletableFuture.completedFuture(ResponseEntity.notFound().build()));
    }

    @ExceptionHandler
    ResponseEntity<String> invalid(IllegalArgumentException fault) {
        return ResponseEntity.badRequest().body(fault.getMessage());
    }

    private static ResponseEntity<String> response(EngineAnswer answer) {
        return answer instanceof EngineAnswer.Refused refused
                ? ResponseEntity.badRequest().body(refused.sentence())
                : ResponseEntity.status(answer instanceof EngineAnswer.Accepted ? 204 : 503).build();
    }
}
