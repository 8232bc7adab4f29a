package kontiki.bench.api;

import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "mixed",
    description = {
      "Send a mix of requests. Of every 20, 12 are gets, 5 updates, 2 creates,",
      "and one lists the first 500 objects.",
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki ctl bench mixed --clients 32 --time 60 --rounds 1 --yes")
final class ApiMixedRequestsBench extends AbstractRequestBench {
  private static final int CYCLE = 20;
  private static final int GETS = 12;
  private static final int UPDATES = 5;
  private static final int CREATES = 2;

  @Mixin private PreloadOption loaded = new PreloadOption();

  @Override
  ApiWorkload workload() {
    int count = loaded.count();
    AtomicLong created = new AtomicLong();
    return workload(
        "mixed",
        count,
        loaded.settings(),
        (requests, client, number) -> {
          long slot = number % CYCLE;
          long object = number / CYCLE % count;
          if (slot < GETS) {
            return requests.get(client, object);
          }
          if (slot < GETS + UPDATES) {
            return requests.update(client, object, Long.toString(System.nanoTime()));
          }
          return slot < GETS + UPDATES + CREATES
              ? requests.create(client, "made-" + created.getAndIncrement(), number)
              : requests.list(client, "limit=500", false);
        });
  }
}
