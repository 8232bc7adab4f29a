package kontiki.node.setup.maintenance.backup;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import kontiki.node.setup.host.system.TestHost;

class FakeResticTest extends ResticContract {
  private final FakeRestic fake = new FakeRestic();

  @Override
  TestHost create(Path temporary) {
    TestHost.InMemory memory = TestHost.InMemory.create();
    memory.host().install("restic", fake);
    return memory;
  }

  @Override
  void damage(Path location) {
    FakeRestic.Repository repository = fake.repositories().get(location.toString());
    repository
        .damaged()
        .add(
            Collections.max(
                FakeRestic.contents(repository), Comparator.comparingInt(String::length)));
  }
}
