package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests reading long lists in chunks. */
@ExtendWith(ApiServerExtension.class)
class ChunkingTest {
  private static final int TEMPLATES = 40;

  private static String fill(ApiFixture api) throws Exception {
    String path = api.namespacedPath("v1/podtemplates");
    for (int i = 0; i < TEMPLATES; i++) {
      api.create(
          path,
          "'metadata':{'name':'template-%04d'},'template':{'spec':{'containers':[{'name':'test','image':'test2'}]}}"
              .formatted(i));
    }
    return path;
  }

  private static String token(JsonObject list) {
    return list.stringAt("metadata", "continue");
  }

  @Test
  @DisplayName(
      "Servers with support for API chunking should return chunks of results for list calls")
  void chunksShareResourceVersion(ApiFixture api) throws Exception {
    String path = fill(api);
    List<String> names = new ArrayList<>();
    JsonObject first = api.get(path + "?limit=7");
    JsonObject list = first;
    api.client().delete(path + "/template-0039").ok();
    while (true) {
      list.objects("items").forEach(item -> names.add(ApiFixture.name(item)));
      assertThat(ApiFixture.version(list)).isEqualTo(ApiFixture.version(first));
      if (token(list) == null) {
        break;
      }
      assertThat(list.objects("items")).hasSize(7);
      assertThat(list.integerAt("metadata", "remainingItemCount"))
          .isEqualTo((long) TEMPLATES - names.size());
      list = api.get(path + "?limit=7&continue=" + token(list));
    }
    assertThat(list.at("metadata", "remainingItemCount")).isNull();
    assertThat(names).hasSize(TEMPLATES).isSorted();
    assertThat(api.names(path)).isEqualTo(names.subList(0, TEMPLATES - 1));
  }

  @Test
  @DisplayName(
      "Servers with support for API chunking should support continue listing from the last key if"
          + " the original version has been compacted away, though the list is inconsistent")
  void listContinuesAfterCompaction(ApiFixture api) throws Exception {
    String path = fill(api);
    JsonObject first = api.get(path + "?limit=11");
    api.client().delete(path + "/template-0039").ok();
    api.storage().compact(api.storage().currentRevision());
    TestClient.Response expired = api.client().get(path + "?limit=11&continue=" + token(first));
    expired.rejected(410);
    assertThat(expired.body().string("reason")).isEqualTo("Expired");
    JsonObject second = api.get(path + "?limit=11&continue=" + token(expired.body()));
    assertThat(ApiFixture.name(second.objects("items").getFirst())).isEqualTo("template-0011");
    assertThat(Long.parseLong(ApiFixture.version(second)))
        .isGreaterThan(Long.parseLong(ApiFixture.version(first)));
    JsonObject rest = api.get(path + "?continue=" + token(second));
    assertThat(rest.objects("items")).hasSize(TEMPLATES - 11 - 11 - 1);
    assertThat(ApiFixture.version(rest)).isEqualTo(ApiFixture.version(second));
  }
}
