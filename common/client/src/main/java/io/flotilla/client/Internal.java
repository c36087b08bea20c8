package io.flotilla.client;

import java.lang.annotation.Documented;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks what is public only for Flotilla's own server, command and test kit. Applications must not
 * use it, because any release may change it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
public @interface Internal {}
