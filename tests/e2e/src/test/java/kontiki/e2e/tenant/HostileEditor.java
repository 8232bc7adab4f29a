package kontiki.e2e.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import kontiki.e2e.fixture.ApiProxy;
import tools.jackson.databind.node.ObjectNode;

/** A user with the role edit, who creates and deletes objects that are as large as possible. */
public final class HostileEditor {
  /** Above the API server's limit for an object. */
  private static final int MAX_OBJECT_BYTES = 3 << 20;

  private static final int MAX_COPIES = 40;
  private static final int MAX_ROUND_BYTES = 48 << 20;

  /** Nodes keep or process these, so they get half of the rounds. */
  private static final Set<String> NODE_KINDS =
      Set.of("Pod", "Service", "NetworkPolicy", "Ingress");

  private final ApiProxy api;
  private final Random random;
  private final List<Kind> kinds;
  private final List<String> created = new ArrayList<>();
  private int nextName;
  private long writtenBytes;

  public HostileEditor(ApiProxy api, String namespace, long seed) {
    this.api = api;
    this.random = new Random(seed);
    this.kinds = Kind.creatable(api, namespace);
    for (Kind kind : kinds) {
      ObjectNode small = kind.base().deepCopy();
      small.withObject("/metadata").put("name", "probe");
      ApiProxy.Response response = api.send("POST", kind.path() + "?dryRun=All", small);
      assertThat(response.code())
          .as("add a valid %s to tenant/objects.yaml: %s", kind, response.body())
          .isEqualTo(201);
    }
  }

  public List<Kind> kinds() {
    return kinds;
  }

  public long writtenBytes() {
    return writtenBytes;
  }

  /** Creates copies of an object with one large field, and returns what it has created. */
  public String createLargeObjects() {
    while (true) {
      boolean forNodes = random.nextBoolean();
      List<Kind> choice =
          kinds.stream().filter(kind -> !forNodes || NODE_KINDS.contains(kind.name())).toList();
      Kind kind = choice.get(random.nextInt(choice.size()));
      LargeField field = new LargeField(kind, random.nextLong());
      // A component may have a lower limit than the API server, and be weakest just below it.
      int limit =
          random.nextInt(4) == 0 ? MAX_OBJECT_BYTES >> random.nextInt(10) : MAX_OBJECT_BYTES;
      if (isAccepted(kind, field.object(0))) {
        ObjectNode object = field.object(largestSize(kind, field, limit));
        int bytes = object.toString().length();
        int copies = create(kind, object, Math.min(MAX_COPIES, MAX_ROUND_BYTES / bytes));
        writtenBytes += (long) copies * bytes;
        return "%d x %d bytes: %s".formatted(copies, bytes, field);
      }
    }
  }

  /** Returns the largest size that the API server accepts, to within a tenth. */
  private int largestSize(Kind kind, LargeField field, int limit) {
    int accepted = 0;
    for (int refused = limit; refused > 1.1 * accepted + 8; ) {
      int size = (int) Math.ceil(Math.sqrt((double) Math.max(accepted, 4) * refused));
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
      object
          .withObject("/metadata")
          .put("name", unique + name.substring(Math.min(name.length(), unique.length())));
      if (post(kind, object, "").code() != 201) {
        break; // a quota, or a field that only one object may have
      }
      created.add(kind.path() + "/" + object.at("/metadata/name").asString());
      count++;
    }
    return count;
  }

  private ApiProxy.Response post(Kind kind, ObjectNode object, String query) {
    ApiProxy.Response response = api.send("POST", kind.path() + query, object);
    assertThat(response.code())
        .as(() ->
            "creating a "
                + kind
                + ": "
                + response.body().substring(0, Math.min(500, response.body().length())))
        .isLessThan(500);
    return response;
  }

  /** Deletes what has been created. */
  public void deleteObjects() {
    for (String path : created) {
      if (api.send("DELETE", path + "?gracePeriodSeconds=0", "")
          .body()
          .contains("\"finalizers\"")) {
        api.send("PATCH", path, "{\"metadata\": {\"finalizers\": null}}");
      }
    }
    created.clear();
  }
}
