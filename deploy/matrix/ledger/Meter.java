package ledger;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Added to the example by its soak: what this JVM uses. */
@RestController
class Meter {
  /** The live heap in KiB, the threads and the open files. */
  @GetMapping("/use")
  String use() {
    System.gc();
    long heapBytes = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    int threads = ManagementFactory.getThreadMXBean().getThreadCount();
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return (heapBytes >> 10) + " " + threads + " " + system.getOpenFileDescriptorCount();
  }
}
