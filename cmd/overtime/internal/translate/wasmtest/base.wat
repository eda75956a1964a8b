;; A request is the index of a function, three unused words, and groups of four words. The function is called with the
;; address of each group. The answer is the request as the function has left it.
(func $clock_time_get (param $clock i32) (param $precision i64) (param $to i32) (result i32))
(func $random_get (param $to i32) (param $n i32) (result i32))
(func $args_sizes_get (param $n i32) (param $bytes i32) (result i32))
(func $fd_write (param $file i32) (param $parts i32) (param $n i32) (param $written i32) (result i32))
(func $poll_oneoff (param $in i32) (param $out i32) (param $n i32) (param $events i32) (result i32))
(func $proc_exit (param $code i32))

(global $sp i32)
(global $buffer i32)
(global $length i32)

(func $_initialize (global.set $buffer 4096))
(func $room (param $n i32) (result i32) (global.set $length $n) (select $buffer 0 $n))
(func $result (result i32) $buffer)
(func $exchange (result i32) (local $p i32) (local $end i32)
  (local.set $p 4096)
  (local.set $end (i32.add $p (i32.shl $length 2)))
  (loop (if (i32.lt_u (local.tee $p (i32.add $p 16)) $end)
    (drop (call_indirect 0 $p (i32.load 4096)))
    (br 1)))
  $length)
