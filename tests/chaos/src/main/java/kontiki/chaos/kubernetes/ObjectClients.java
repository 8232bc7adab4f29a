package kontiki.chaos.kubernetes;

import java.util.random.RandomGeneratorFactory;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.workload.ObjectSteps;

/** Clients that modify ConfigMaps through the API server. */
final class ObjectClients {
  private static final int REST_MILLIS = 20;
  private static final int REST_AFTER_ERROR_MILLIS = 200;

  private ObjectClients() {}

  static void start(Activity activity, ApiSession session, int clients, long seed) {
    for (int i = 0; i < clients; i++) {
      var random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed + 1 + i);
      var steps = new ObjectSteps(Kind.CONFIG_MAP.resource(), "c" + i, random);
      activity.start(
          "objects-" + i,
          () -> {
            var step = steps.next();
            var outcome = session.call(step);
            steps.ended(step, outcome);
            return outcome instanceof Outcome.Acknowledged ? REST_MILLIS : REST_AFTER_ERROR_MILLIS;
          });
    }
  }
}
