package kontiki.kvstore.junit.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.nio.charset.StandardCharsets;
import kontiki.kvstore.junit.KontikiStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OrdersTest {
  @RegisterExtension static final KontikiStore store = KontikiStore.create();

  @Test
  void anOrderIsFoundAgain() throws Exception {
    try (Client client =
        Client.builder()
            .endpoints(store.endpoint())
            .sslContext(tls ->
                tls.trustManager(store.caCertificate().toFile())
                    .keyManager(store.certificate().toFile(), store.key().toFile()))
            .build()) {
      client.getKVClient().put(text("orders/1"), text("a raft")).get();
      var orders = client.getKVClient().get(text("orders/1")).get().getKvs();
      assertEquals(text("a raft"), orders.getFirst().getValue());
    }
  }

  private static ByteSequence text(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }
}
