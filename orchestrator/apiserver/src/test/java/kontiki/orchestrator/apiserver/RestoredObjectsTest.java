package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a cluster administrator can create an object together with its status. */
class RestoredObjectsTest {
  private static final String JOBS = "/apis/batch/v1/namespaces/shop/jobs";
  private static final String MARK = "'annotations':{'backup.kontiki.io/restored-object':'true'}";
  private static final String JOB =
      "{'metadata':{'name':'%s','generation':7,%s},'status':{'succeeded':1},'spec':{'template':"
          + "{'spec':{'restartPolicy':'Never','containers':[{'name':'c','image':'i'}]}}}}";

  @Test
  void theMarkKeepsTheStatusAndNeedsItsOwnPermission(@TempDir Path directory) throws Exception {
    try (TestApiServer server =
            TestApiServer.withFlags(
                directory, EtcdProcess.createPki(directory), new MemoryStorage());
        TestClient admin = new TestClient(server)) {
      admin.post("/api/v1/namespaces", "{'metadata':{'name':'shop'}}").ok();
      new TenantFixture(admin)
          .bind("/namespaces/shop/rolebindings", "alice", "cluster-admin", "alice");
      TestClient alice = admin.as("alice");

      JsonObject plain = alice.post(JOBS, JOB.formatted("plain", "'labels':{}")).ok();
      JsonObject restored = admin.post(JOBS, JOB.formatted("restored", MARK)).ok();

      assertThat(plain.at("status", "succeeded")).isNull();
      assertThat(plain.at("metadata", "generation")).isEqualTo(1L);
      assertThat(restored.at("status", "succeeded")).isEqualTo(1L);
      assertThat(restored.at("metadata", "generation")).isEqualTo(7L);
      assertThat(restored.objectOrEmpty("metadata").keys())
          .doesNotContain("annotations", "managedFields");
      assertThat(alice.post(JOBS, JOB.formatted("forged", MARK)).rejected(403))
          .contains("cannot restore");
    }
  }
}
