package kontiki.orchestrator.apiserver.advisories;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class that runs one API server on loopback for all tests of a class. JSON strings use single
 * quotes in place of double quotes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SharedApiServerTestBase {
  static final String DEFAULT = "/api/v1/namespaces/default";
  static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";

  TestApiServer server;
  TestClient admin;

  @BeforeAll
  void startServer(@TempDir Path directory) throws IOException, InterruptedException {
    ClusterPlan plan =
        ClusterPlan.of(
            List.of(),
            List.of(new ClusterPlan.NodePlan("kn1", List.of("127.0.0.1"))),
            List.of("127.0.0.1", "sample.default.svc"));
    PkiDirectory pki = PkiDirectory.create(directory.resolve("pki"), plan, InstantSource.system());
    server = TestApiServer.start(directory, pki, new MemoryStorage());
    admin = new TestClient(server);
    admin.post(DEFAULT + "/serviceaccounts", "{'metadata':{'name':'default'}}").ok();
  }

  @AfterAll
  void stopServer() {
    admin.close();
    server.close();
  }

  /** Creates a namespace with its default service account, and returns its path. */
  String namespace(String name, String labels) throws IOException, InterruptedException {
    String metadata = "{'metadata':{'name':'%s','labels':{%s}}}".formatted(name, labels);
    admin.post("/api/v1/namespaces", metadata).ok();
    String path = "/api/v1/namespaces/" + name;
    admin.post(path + "/serviceaccounts", "{'metadata':{'name':'default'}}").ok();
    return path;
  }

  /** Returns a user whose only permission is one rule in the default namespace. */
  TestClient userWith(String name, String rule) throws IOException, InterruptedException {
    String role = "{'metadata':{'name':'%s'},'rules':[%s]}".formatted(name, rule);
    admin.post(RBAC + "/namespaces/default/roles", role).ok();
    return bind(name, "Role", name);
  }

  /** Returns a user who is bound to a role in the default namespace. */
  TestClient bind(String user, String kind, String role) throws IOException, InterruptedException {
    String binding =
        """
        {'metadata':{'name':'%1$s'},'subjects':[{'kind':'User','name':'%1$s'}],
         'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'%2$s','name':'%3$s'}}
        """;
    admin.post(RBAC + "/namespaces/default/rolebindings", binding.formatted(user, kind, role)).ok();
    return admin.as(user);
  }
}
