package kontiki.node.host.secrets;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;

/**
 * Reads Secrets directly from the datastore, bypassing the API server, to find which key encrypts
 * each one. Not thread-safe.
 */
public final class StoredSecrets {
  /** The key name reported for an unencrypted Secret. */
  public static final String PLAIN = "";

  private static final String PREFIX = "/registry/core/secrets/";

  /** A Secret can be up to 1 MiB, so pages are small. */
  private static final int PAGE = 20;

  private static final int MARK_BYTES = 80;
  private static final Pattern MARK = Pattern.compile("^k8s:enc:[a-z]+:v[12]:([^:]+):");

  /**
   * A Secret in the datastore.
   *
   * @param key the name of its encryption key, or {@link #PLAIN}
   */
  public record Stored(String namespace, String name, String key) {}

  private final KvClient store;

  /** Creates a scanner. The client needs read access to the datastore. */
  public StoredSecrets(KvClient store) {
    this.store = store;
  }

  /** Returns all Secrets. */
  public List<Stored> all() {
    List<Stored> all = new ArrayList<>();
    KeyRange range = KeyRange.prefix(PREFIX);
    ByteString next = range.key();
    while (true) {
      RangeResponse page =
          store.range(
              RangeRequest.newBuilder()
                  .setKey(next)
                  .setRangeEnd(range.end())
                  .setLimit(PAGE)
                  .build());
      page.getKvsList().forEach(one -> all.add(stored(one)));
      if (!page.getMore()) {
        return all;
      }
      next = page.getKvs(page.getKvsCount() - 1).getKey().concat(KeyRange.ZERO);
    }
  }

  private static Stored stored(KeyValue one) {
    String[] place = one.getKey().toStringUtf8().substring(PREFIX.length()).split("/", 2);
    return new Stored(place[0], place.length < 2 ? "" : place[1], key(one.getValue()));
  }

  static String key(ByteString value) {
    String begin =
        value
            .substring(0, Math.min(MARK_BYTES, value.size()))
            .toString(StandardCharsets.ISO_8859_1);
    Matcher mark = MARK.matcher(begin);
    return mark.find() ? mark.group(1) : PLAIN;
  }

  /** Returns the number of Secrets for each key name. */
  public Map<String, Integer> count() {
    Map<String, Integer> count = new TreeMap<>();
    all().forEach(one -> count.merge(one.key(), 1, Integer::sum));
    return count;
  }
}
