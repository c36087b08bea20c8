package ledger;

import io.flotilla.client.IdempotencyKey;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** A double-entry ledger. Only application.yaml knows that the store runs in this process. */
@SpringBootApplication
@RestController
public class Ledger {
  private final BlockingStore<String, Long> accounts;

  Ledger(BlockingStore<String, String> store) {
    this.accounts = store.typed("account/", Codec.TEXT, Codec.LONG);
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Ledger.class, arguments);
  }

  /** After an error, the caller repeats the request at any instance. It moves nothing twice. */
  @PutMapping("/transfers/{id}")
  boolean transfer(
      @PathVariable String id,
      @RequestParam String from,
      @RequestParam String to,
      @RequestParam long amount) {
    return accounts.atomically(
        IdempotencyKey.of("transfer/" + id),
        Codec.BOOLEAN,
        tx -> {
          tx.increment(from, -amount);
          tx.increment(to, amount);
          return true;
        });
  }

  @GetMapping("/accounts/{name}")
  long balance(@PathVariable String name) {
    return accounts.get(name).orElse(0L);
  }
}
