;; What a module runs on: its memory, its system calls and its entry point. This code is translated with the module, so
;; its loads and stores are checked too. Words in capitals are replaced first.

;; Hosts read the first three.
(global $trap i32)   ;; why the instance has ended, or 0
(global $logged i32) ;; bytes in the log
(global $answer i32) ;; address of the last answer
(global $size i32)   ;; bytes of memory, without the margin
(global $stack i32)  ;; the lowest address of the native stack that may be used
(global $now i64)    ;; nanoseconds

;; Each back end implements these. They check nothing.
(func $host.resize (param $bytes i32) (result i32))              ;; reallocates the memory, or returns 0
(func $host.copy (param $to i32) (param $from i32) (param $n i32)) ;; the ranges do not overlap
(func $host.fill (param $to i32) (param $byte i32) (param $n i32))
(func $host.log (param $index i32) (param $byte i32))

(func $memory.size (result i32) (i32.shr_u $size 16))

(func $memory.grow (param $more i32) (result i32) (local $pages i32) (local $bytes i32)
  (local.set $pages (memory.size))
  (if (i32.gt_u $more (i32.sub MAX_PAGES $pages)) (return -1))
  (local.set $bytes (i32.add (i32.shl $more 16) MARGIN))
  (if (i32.eqz (call $host.resize (i32.add $size $bytes))) (return -1))
  (call $host.fill $size 0 $bytes)
  (global.set $size (i32.shl (i32.add $pages $more) 16))
  $pages)

(func $memory.fill (param $to i32) (param $byte i32) (param $n i32)
  (if (i32.or (i32.gt_u $n $size) (i32.gt_u $to (i32.sub $size $n))) (global.set $trap OUT_OF_BOUNDS) (return))
  (call $host.fill $to (i32.and $byte 255) $n))

(func $copy_ascending (param $to i32) (param $from i32) (param $n i32) (local $i i32)
  (loop (if (i32.le_u (i32.add $i 8) $n)
    (i64.store (i32.add $to $i) (i64.load (i32.add $from $i)))
    (local.set $i (i32.add $i 8))
    (br 1)))
  (loop (if (i32.lt_u $i $n)
    (i32.store8 (i32.add $to $i) (i32.load8_u (i32.add $from $i)))
    (local.set $i (i32.add $i 1))
    (br 1))))

(func $copy_descending (param $to i32) (param $from i32) (param $n i32)
  (loop (if (i32.ge_u $n 8)
    (local.set $n (i32.sub $n 8))
    (i64.store (i32.add $to $n) (i64.load (i32.add $from $n)))
    (br 1)))
  (loop (if $n
    (local.set $n (i32.sub $n 1))
    (i32.store8 (i32.add $to $n) (i32.load8_u (i32.add $from $n)))
    (br 1))))

(func $memory.copy (param $to i32) (param $from i32) (param $n i32)
  (block
    (br_if 0 (i32.gt_u $n $size))
    (br_if 0 (i32.gt_u $to (i32.sub $size $n)))
    (br_if 0 (i32.gt_u $from (i32.sub $size $n)))
    (if (i32.lt_u (i32.sub $to $from) $n) (return (call $copy_descending $to $from $n)))
    (if (i32.lt_u (i32.sub $from $to) $n) (return (call $copy_ascending $to $from $n)))
    (return (call $host.copy $to $from $n)))
  (global.set $trap OUT_OF_BOUNDS))

;; Game logic may depend on neither time nor entropy, so the module gets a counter for both.
(func $wasi.clock_time_get (param $clock i32) (param $precision i64) (param $to i32) (result i32)
  (global.set $now (i64.add $now 1000))
  (i64.store $to $now)
  0)

(func $wasi.random_get (param $to i32) (param $n i32) (result i32)
  (memory.fill $to 0 $n)
  (loop (if $n
    (local.set $n (i32.sub $n 1))
    (global.set $now (i64.add $now 1))
    (i64.store8 (i32.add $to $n) (i64.shr_u (i64.mul $now 0x61c8864680b583eb) 56))
    (br 1)))
  0)

;; Go's first subscription is its timeout, which passes at once.
(func $wasi.poll_oneoff (param $in i32) (param $out i32) (param $n i32) (param $events i32) (result i32)
  (global.set $now (i64.add $now (i64.load offset=24 $in)))
  (i32.store $events 0)
  0)

(func $wasi.args_sizes_get (param $n i32) (param $bytes i32) (result i32) (i32.store $n 0) (i32.store $bytes 0) 0)
(func $wasi.environ_sizes_get (param $n i32) (param $bytes i32) (result i32) (call $wasi.args_sizes_get $n $bytes))
(func $wasi.args_get (param $list i32) (param $text i32) (result i32) 0)
(func $wasi.environ_get (param $list i32) (param $text i32) (result i32) 0)
(func $wasi.sched_yield (result i32) 0)
(func $wasi.proc_exit (param $code i32) (global.set $trap EXITED))

;; Writes the first part, which is all that Go passes, to the log. What does not fit is dropped.
(func $wasi.fd_write (param $file i32) (param $parts i32) (param $n i32) (param $written i32) (result i32)
  (local $i i32)
  (loop (if (i32.and (i32.lt_u $i (i32.load offset=4 $parts)) (i32.lt_u $logged LOG_SIZE))
    (call $host.log $logged (i32.load8_u (i32.add (i32.load $parts) $i)))
    (global.set $logged (i32.add $logged 1))
    (local.set $i (i32.add $i 1))
    (br 1)))
  (i32.store $written (i32.load offset=4 $parts))
  0)

(func $bad_call (param $block i32) (result i32) (global.set $trap BAD_CALL) 1)

;; Returns the address of n words, or traps if they are not all in the memory.
(func $words (param $at i32) (param $n i32) (result i32)
  (if (i64.gt_u (i64.add (i64.extend_i32_u $at) (i64.shl (i64.extend_i32_u $n) 2)) (i64.extend_i32_u $size))
    (global.set $trap OUT_OF_BOUNDS))
  $at)

;; The package's documentation describes the steps.
(func $enter (param $step i32) (param $n i32) (result i32) (local $at i32)
  (if $trap (return 0))
  (global.set $logged 0)
  (if (i32.eq $step 0)
    (if (memory.grow FIRST_PAGES) (global.set $trap OUT_OF_MEMORY))
    (return 0))
  (if (i32.eq $step 1) SET_GLOBALS (call $_initialize) (return 0))
  (if (i32.eq $step 2)
    (if (i32.eqz (local.tee $at (call $room $n))) (global.set $trap BAD_REQUEST) (return 0))
    (return (call $words $at $n)))
  (local.set $n (call $exchange))
  (global.set $answer (call $words (call $result) $n))
  $n)
