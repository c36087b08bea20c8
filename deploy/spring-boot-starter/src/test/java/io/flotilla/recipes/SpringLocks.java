package io.flotilla.recipes;

import io.flotilla.client.blocking.BlockingStore;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** Spring Integration's locks and leader election, in Flotilla. */
@Configuration
class SpringLocks {
  @Bean
  LockRegistry lockRegistry(BlockingStore<String, String> store) {
    return key -> store.reentrantLock("locks/" + key);
  }

  @Bean
  LockRegistryLeaderInitiator leaderInitiator(LockRegistry locks) {
    return new LockRegistryLeaderInitiator(locks);
  }
}
