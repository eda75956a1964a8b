;; Functions that take their operands from a group of the request; see base.wat.
(func $a (param $p i32) (result i32) (i32.load $p))
(func $b (param $p i32) (result i32) (i32.load offset=4 $p))
(func $c (param $p i32) (result i32) (i32.load offset=8 $p))

(func $copy (param $p i32) (result i32) (memory.copy (call $a $p) (call $b $p) (call $c $p)) 0)
(func $fill (param $p i32) (result i32) (memory.fill (call $a $p) (call $b $p) (call $c $p)) 0)
(func $copy_struct (param $p i32) (result i32) (memory.copy (call $a $p) (call $b $p) 24) 0)
(func $clear_struct (param $p i32) (result i32) (memory.fill (call $a $p) 0 24) 0)
(func $grow (param $p i32) (result i32)
  (i32.store $p (memory.grow (i32.load $p)))
  (i32.store offset=4 $p (memory.size))
  (i64.store offset=8 $p (i64.load (i32.sub (i32.shl (memory.size) 16) 8)))
  0)

(func $margin (param $p i32) (result i32) (i64.store offset=65472 (call $a $p) -1) 0)
(func $far (param $p i32) (result i32) (i32.store $p (i32.load offset=200000 (call $a $p))) 0)
(func $wrap (param $p i32) (result i32) (i32.store offset=0xfffffff0 $p 1) 0)
(func $constant (param $p i32) (result i32) (i32.store 0x40000 1) 0)
(func $stack_pointer (param $p i32) (result i32) (global.set $sp (call $a $p)) (i32.store $sp 1) 0)

;; A check does not outlive its variable's value, or count for another path.
(func $walk (param $p i32) (result i32)
  (i32.store $p 1) (loop (i32.store $p 1) (local.set $p (i32.add $p 999)) (br 0)) 0)
(func $one_path (param $p i32) (result i32) (local $q i32)
  (local.set $q (call $a $p))
  (if (call $b $p) (i32.store $q 1))
  (i32.load $q))

;; An operand keeps the value that it had.
(func $overwrite (param $p i32) (result i32) (i32.store $p 100) 1)
(func $order (param $p i32) (result i32)
  (i32.store offset=4 $p (i32.add (i32.load $p) (call $overwrite $p)))
  (i32.store offset=8 $p (i32.add (i32.load $p) (local.tee $p -64)))
  0)

(func $recurse (param $p i32) (result i32) (call $recurse $p))
(func $recurse_indirectly (param $p i32) (result i32) (call_indirect 0 $p (i32.load 4096)))
(func $unreachable (param $p i32) (result i32) (unreachable))
(func $answer (param $p i32) (result i32) (global.set $buffer (call $a $p)) (global.set $length (call $b $p)) 0)

(func $clock (param $p i32) (result i32) (call $clock_time_get 0 0 (call $a $p)))
(func $random (param $p i32) (result i32) (call $random_get (call $a $p) (call $b $p)))
(func $args (param $p i32) (result i32) (call $args_sizes_get (call $a $p) (call $b $p)))
(func $poll (param $p i32) (result i32) (call $poll_oneoff (call $a $p) 0 1 (call $b $p)))
(func $print_and_exit (param $p i32) (result i32) (drop (call $fd_write 2 $p 1 (call $c $p))) (call $proc_exit 2) 0)
