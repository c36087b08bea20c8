package ledger;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.FencedLock;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

/** The instances elect one bookkeeper, which closes a numbered period every second. */
@Component
class Bookkeeper {
  private static final Logger LOG = LoggerFactory.getLogger(Bookkeeper.class);

  private final BlockingStore<String, Long> books;
  private final FencedLock office;
  private final Thread thread = new Thread(this::campaign, "bookkeeper");

  Bookkeeper(BlockingStore<String, String> store) {
    this.books = store.typed("books/", Codec.TEXT, Codec.LONG);
    this.office = store.withLockTtl(Duration.ofSeconds(10)).reentrantLock("bookkeeper");
  }

  @PostConstruct
  void start() {
    thread.start();
  }

  @PreDestroy
  void stop() throws InterruptedException {
    thread.interrupt();
    thread.join();
  }

  private void campaign() {
    try {
      while (true) {
        try {
          serve();
        } catch (FlotillaException | IllegalMonitorStateException lost) {
          LOG.info("not the bookkeeper: {}", lost.getMessage());
          Thread.sleep(1_000);
        }
      }
    } catch (InterruptedException stopping) {
      LOG.info("the bookkeeper has stopped");
    }
  }

  private void serve() throws InterruptedException {
    office.lockInterruptibly();
    try {
      long token = office.held().token();
      while (true) {
        LOG.info("closed period {} with token {}", closePeriod(), token);
        Thread.sleep(1_000);
      }
    } catch (InterruptedException stopping) {
      // An unlock that throws must not hide the interrupt.
      Thread.currentThread().interrupt();
    } finally {
      office.unlock();
    }
  }

  /** The fence stops an instance that was paused, and does not know yet that it has lost. */
  private long closePeriod() {
    return books.atomically(
        tx -> {
          tx.fence(office.held());
          long period = tx.get("period").orElse(0L) + 1;
          tx.put("period", period);
          return period;
        });
  }
}
