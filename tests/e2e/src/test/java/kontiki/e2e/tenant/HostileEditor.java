package kontiki.e2e.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import kontiki.e2e.fixture.ApiProxy;
import kontiki.e2e.fixture.Documents;
import kontiki.e2e.fixture.Poll;
import tools.jackson.databind.node.ObjectNode;

/** A user with the role edit, who creates and deletes objects that are as large as possible. */
public final class HostileEditor {
  /** The datastore's limit, which a dry run does not check. */
  private static final int MAX_OBJECT_BYTES = 1536 << 10;

  /** A field that the API server limits to less is not worth a round. */
  private static final int MIN_OBJECT_BYTES = 8 << 10;

  private static final int MAX_THROTTLED_SECONDS = 120;
  private static final int MAX_COPIES = 200;

  /** Only a quota keeps a tenant's pods from filling the node, so those of further objects wait. */
  private static final int MAX_RUNNING_WORKLOADS = 6;

  private static final int MAX_ROUND_BYTES = 48 << 20;

  /** Nodes keep or process these, so they get half of the rounds. */
  private static final Set<String> NODE_KINDS =
      Set.of("Pod", "Service", "NetworkPolicy", "Ingress");

  private final ApiProxy api;
  private final Random random;
  private final List<Kind> kinds;
  private final List<String> created = new ArrayList<>();
  private int nextName;
  private int workloads;
  private boolean hasUsedShare;

  public HostileEditor(ApiProxy api, String namespace, long seed) {
    this.api = api;
    this.random = new Random(seed);
    this.kinds = Kind.creatable(api, namespace);
    List<String> errors = new ArrayList<>();
    for (Kind kind : kinds) {
      ObjectNode small = kind.base().deepCopy();
      small.withObject("/metadata").put("name", "probe");
      ApiProxy.Response response = post(kind, small, "?dryRun=All");
      if (response.code() != 201) {
        errors.add(Documents.json(response.body()).path("message").asString());
      }
    }
    assertThat(errors).as("kinds that need a valid object in tenant/objects.yaml").isEmpty();
  }

  public List<Kind> kinds() {
    return kinds;
  }

  /** Copies of an object with one large field. */
  public record Batch(Kind kind, LargeField field, ObjectNode object, int copies) {
    @Override
    public String toString() {
      return "%d x %d bytes: %s".formatted(copies, object.toString().length(), field);
    }
  }

  /** Creates as many copies again. If its share is used up, it first deletes all objects. */
  public void repeat(Batch batch) {
    if (create(batch.kind(), batch.object(), batch.copies()) == 0) {
      deleteObjects();
      create(batch.kind(), batch.object(), batch.copies());
    }
  }

  /** Chooses a field, and creates copies of an object in which it is large. */
  public Batch createLargeObjects() {
    while (true) {
      if (hasUsedShare) {
        deleteObjects();
      }
      boolean forNodes = random.nextBoolean();
      List<Kind> choice =
          kinds.stream().filter(kind -> !forNodes || NODE_KINDS.contains(kind.name())).toList();
      Kind kind = choice.get(random.nextInt(choice.size()));
      LargeField field = new LargeField(kind, random.nextLong());
      // A component may have a lower limit than the API server, and be weakest just below it.
      int limit = random.nextInt(4) == 0 ? MAX_OBJECT_BYTES >> random.nextInt(8) : MAX_OBJECT_BYTES;
      ApiProxy.Response probe = post(kind, field.object(MIN_OBJECT_BYTES), "?dryRun=All");
      if (probe.code() == 201 && probe.body().length() > MIN_OBJECT_BYTES) {
        // The stored object is larger than the request, for example by its managed fields.
        for (int size = largestSize(kind, field, limit);
            size >= MIN_OBJECT_BYTES;
            size = size / 4 * 3) {
          ObjectNode object = field.object(size);
          int bytes = object.toString().length();
          int copies = create(kind, object, Math.min(MAX_COPIES, MAX_ROUND_BYTES / bytes));
          if (copies > 0) {
            return new Batch(kind, field, object, copies);
          }
        }
      }
    }
  }

  /** Returns the largest size that the API server accepts, to within a tenth. */
  private int largestSize(Kind kind, LargeField field, int limit) {
    int accepted = MIN_OBJECT_BYTES;
    for (int refused = limit; refused > 1.1 * accepted; ) {
      int size = (int) Math.ceil(Math.sqrt((double) accepted * refused));
      if (isAccepted(kind, field.object(size))) {
        accepted = size;
      } else {
        refused = size;
      }
    }
    return accepted;
  }

  private boolean isAccepted(Kind kind, ObjectNode object) {
    return post(kind, object, "?dryRun=All").code() == 201;
  }

  private int create(Kind kind, ObjectNode object, int copies) {
    String name = object.at("/metadata/name").asString();
    int count = 0;
    while (count < copies) {
      String unique = "n" + nextName++;
      ObjectNode copy = LargeField.withOtherText(object, nextName);
      copy.withObject("/metadata")
          .put("name", unique + name.substring(Math.min(name.length(), unique.length())));
      ObjectNode podSpec = copy.findParent("containers");
      if (podSpec != null && workloads >= MAX_RUNNING_WORKLOADS) {
        podSpec.put("schedulerName", "none");
      }
      if (post(kind, copy, "").code() != 201) {
        break; // its share of memory, or a field that only one object may have
      }
      created.add(kind.path() + "/" + copy.at("/metadata/name").asString());
      count++;
      workloads += podSpec == null ? 0 : 1;
    }
    return count;
  }

  private ApiProxy.Response post(Kind kind, ObjectNode object, String query) {
    ApiProxy.Response response = sendUnthrottled("POST", kind.path() + query, object);
    assertThat(response.code())
        .as(() ->
            "creating a "
                + kind
                + ": "
                + response.body().substring(0, Math.min(500, response.body().length())))
        .isLessThan(500);
    hasUsedShare |= response.code() == 403 && response.body().contains("object-memory");
    return response;
  }

  /** Repeats the request while the namespace writes too fast. */
  private ApiProxy.Response sendUnthrottled(String method, String path, Object body) {
    AtomicReference<ApiProxy.Response> last = new AtomicReference<>();
    Poll.within(
        MAX_THROTTLED_SECONDS,
        () -> {
          last.set(api.send(method, path, body));
          assertThat(last.get().code()).as("%s %s", method, path).isNotEqualTo(429);
        });
    return last.get();
  }

  /** Deletes what has been created. */
  public void deleteObjects() {
    for (String path : created) {
      if (api.send("DELETE", path + "?gracePeriodSeconds=0&propagationPolicy=Background", "")
          .body()
          .contains("\"finalizers\"")) {
        sendUnthrottled("PATCH", path, "{\"metadata\": {\"finalizers\": null}}");
      }
    }
    created.clear();
    workloads = 0;
    hasUsedShare = false;
  }
}
