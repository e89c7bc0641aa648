package builds;

import dev.steppe.api.*;
import dev.steppe.micrometer.EngineMetrics;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Hands builds to runners, which ask for them over HTTP. */
@SpringBootApplication
public class BuildService {
    public static void main(String[] arguments) {
        SpringApplication.run(BuildService.class, arguments);
    }

    @Bean
    EngineConfig engineConfig(@Value("${builds.directory:data}") String directory) {
        return EngineConfig.builder().directory(Path.of(directory)).build();
    }

    @Bean
    Engine engine(EngineConfig config) throws Exception {
        return Engine.open(config); // Spring closes it.
    }

    @Bean
    EngineMetrics engineMetrics(Engine engine) {
        return new EngineMetrics(engine); // Spring binds it to its registry, and closes it.
    }
}
