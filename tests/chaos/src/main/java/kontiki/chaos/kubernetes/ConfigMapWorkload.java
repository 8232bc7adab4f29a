package kontiki.chaos.kubernetes;

import java.util.random.RandomGeneratorFactory;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.workload.ApiStepGenerator;

/** Clients that modify ConfigMaps through the API server. */
final class ConfigMapWorkload {
  private static final int DELAY_MILLIS = 20;
  private static final int ERROR_DELAY_MILLIS = 200;

  private ConfigMapWorkload() {}

  static void start(
      ChaosWorkerThreads workers, RecordingApiClient session, int clients, long seed) {
    for (int i = 0; i < clients; i++) {
      var random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed + 1 + i);
      var steps = new ApiStepGenerator(ChaosObjectKind.CONFIG_MAP.resource(), "c" + i, random);
      workers.start(
          "objects-" + i,
          () -> {
            var step = steps.next();
            var outcome = session.call(step);
            steps.onOutcome(step, outcome);
            return outcome instanceof OperationOutcome.Acknowledged
                ? DELAY_MILLIS
                : ERROR_DELAY_MILLIS;
          });
    }
  }
}
