package kontiki.orchestrator.apiserver.bootstrap;

import static kontiki.orchestrator.apiserver.bootstrap.ExtensionAuthenticationPublisher.merge;
import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the API server's CAs and lists are merged with those that an operator has added. */
class ExtensionAuthenticationPublisherTest {
  private static final String CA = "client-ca-file";
  private static final String NAMES = "requestheader-allowed-names";

  private static String pem(String content) {
    return "-----BEGIN CERTIFICATE-----\n" + content + "\n-----END CERTIFICATE-----\n";
  }

  private static JsonObject data(String bundle, String names) {
    return JsonObject.of(CA, bundle, NAMES, names.replace('\'', '"'));
  }

  @Test
  void keepsAddedEntriesAndRestoresItsOwn() {
    JsonObject own = data(pem("own"), "['proxy']");
    JsonObject map = merge(new JsonObject(), own).put("data", data(pem("added"), "['added']"));
    assertThat(merge(map, own).object("data"))
        .isEqualTo(data(pem("own") + pem("added"), "['proxy','added']"));
    assertThat(merge(map.deepCopy(), own)).isEqualTo(map);
  }

  @Test
  void rotationRemovesOnlyTheOldCa() {
    JsonObject map = merge(new JsonObject(), data(pem("old"), "[]"));
    map.ensureObject("data").put(CA, pem("old") + pem("added"));
    merge(map, data(pem("old") + pem("new"), "[]"));
    merge(map, data(pem("new"), "[]"));
    assertThat(map.object("data")).isEqualTo(data(pem("new") + pem("added"), "[]"));
  }

  @Test
  void replacesEntriesFromBeforeMigration() {
    JsonObject own = data(pem("own"), "['proxy']");
    JsonObject map = JsonObject.of("data", data(pem("kubeadm"), "['kubeadm']"));
    assertThat(merge(map, own).object("data")).isEqualTo(own);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[", "{}", "null", "[1]"})
  void replacesMalformedValues(String malformed) {
    JsonObject own = data(pem("own"), "['proxy']");
    JsonObject map = merge(new JsonObject(), own).put("data", data(malformed, malformed));
    assertThat(merge(map, own).object("data")).isEqualTo(own);
  }
}
