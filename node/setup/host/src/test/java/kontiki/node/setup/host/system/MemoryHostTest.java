package kontiki.node.setup.host.system;

import java.nio.file.Path;

class MemoryHostTest extends HostContract {
  @Override
  TestHost create(Path temporary) {
    return TestHost.InMemory.create();
  }
}
