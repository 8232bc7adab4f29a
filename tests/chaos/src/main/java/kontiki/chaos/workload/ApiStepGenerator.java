package kontiki.chaos.workload;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;

/**
 * Generates the requests of one API server client: create, update, get, list and delete. Most
 * target the client's own objects, and some target shared objects that all clients contend for. Not
 * thread-safe.
 */
public final class ApiStepGenerator {
  private static final int MAX_OWN = 15;
  private static final int SHARED = 3;

  private final String resource;
  private final String name;
  private final RandomGenerator random;

  /** The client's own objects whose version is known. */
  private final TreeMap<String, Long> own = new TreeMap<>();

  /** The key of the shared object that was just read; empty if there is none. */
  private String readKey = "";

  private long readVersion;
  private int count;

  /**
   * @param resource the key prefix of the objects, without the trailing slash
   * @param name a unique client name
   */
  public ApiStepGenerator(String resource, String name, RandomGenerator random) {
    this.resource = resource;
    this.name = name;
    this.random = random;
  }

  /** Returns the next step. Its outcome must be reported before this is called again. */
  public ApiStep next() {
    if (!readKey.isEmpty()) {
      return writeBack();
    }
    int roll = random.nextInt(100);
    if (roll < 2) {
      return new ApiStep.List(resource);
    }
    if (roll < 12) {
      return new ApiStep.Get(resource + "/shared-" + random.nextInt(SHARED));
    }
    if (own.isEmpty() || own.size() < MAX_OWN && roll < 35) {
      return new ApiStep.Create(resource + "/" + name + "-" + count, newValue());
    }
    Map.Entry<String, Long> chosen = List.copyOf(own.entrySet()).get(random.nextInt(own.size()));
    if (roll < 55) {
      return new ApiStep.Get(chosen.getKey());
    }
    return roll < 70
        ? new ApiStep.Delete(chosen.getKey(), chosen.getValue())
        : new ApiStep.Update(chosen.getKey(), chosen.getValue(), newValue());
  }

  /** Writes the object that was just read, conditional on its version. */
  private ApiStep writeBack() {
    String key = readKey;
    readKey = "";
    if (readVersion == 0) {
      return new ApiStep.Create(key, newValue());
    }
    return random.nextInt(10) == 0
        ? new ApiStep.Delete(key, readVersion)
        : new ApiStep.Update(key, readVersion, newValue());
  }

  private String newValue() {
    return name + "." + count++;
  }

  /** Records a step's outcome. An object in an unknown state after an error is not used again. */
  public void onOutcome(ApiStep step, OperationOutcome outcome) {
    String key = step.key();
    boolean isOwn = key.startsWith(resource + "/" + name + "-");
    if (step instanceof ApiStep.Get && !isOwn && outcome instanceof OperationOutcome.Read found) {
      readKey = key;
      readVersion = found.found() instanceof KeyObservation.Present it ? it.modRevision() : 0;
    } else if (isOwn && !(step instanceof ApiStep.Get)) {
      own.remove(key);
      if (outcome instanceof OperationOutcome.Written written) {
        own.put(key, written.revision());
      }
    }
  }
}
