@NullMarked
package io.outboxcdc.service;

import org.jspecify.annotations.NullMarked;
