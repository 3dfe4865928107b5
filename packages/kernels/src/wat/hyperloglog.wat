;; The 16,384 registers of a HyperLogLog. At `$registers` each has a byte. At `$packed` each has 6 bits, as in a dense value.

;; Raises each register to the packed one.
(func (export "raiseRegisters") (param $registers i32) (param $packed i32)
  (local $end i32)
  (local $fours v128) ;; four packed registers in each lane of 32 bits
  (local $mask v128)
  (local.set $end (i32.add (local.get $registers) (i32.const 16384)))
  (local.set $mask (i32x4.splat (i32.const 0x3f)))
  (loop $round
    (local.set $fours (i8x16.swizzle (v128.load (local.get $packed)) (v128.const i8x16 0 1 2 -1  3 4 5 -1  6 7 8 -1  9 10 11 -1)))
    (local.get $registers)
    (v128.and (local.get $fours) (local.get $mask))
    (v128.or (v128.and (i32x4.shl (local.get $fours) (i32.const 2)) (i32x4.shl (local.get $mask) (i32.const 8))))
    (v128.or (v128.and (i32x4.shl (local.get $fours) (i32.const 4)) (i32x4.shl (local.get $mask) (i32.const 16))))
    (v128.or (v128.and (i32x4.shl (local.get $fours) (i32.const 6)) (i32x4.shl (local.get $mask) (i32.const 24))))
    (v128.store (i8x16.max_u (v128.load (local.get $registers))))
    (local.set $packed (i32.add (local.get $packed) (i32.const 12)))
    (local.set $registers (i32.add (local.get $registers) (i32.const 16)))
    (br_if $round (i32.lt_u (local.get $registers) (local.get $end)))))

;; Packs the registers, and writes four more bytes behind them.
(func (export "packRegisters") (param $registers i32) (param $packed i32)
  (local $end i32)
  (local $pairs v128) ;; two registers in each lane of 16 bits
  (local.set $end (i32.add (local.get $registers) (i32.const 16384)))
  (loop $round
    (local.set $pairs (v128.load (local.get $registers)))
    (local.get $packed)
    (v128.bitselect (local.get $pairs) (i16x8.shr_u (local.get $pairs) (i32.const 2)) (i16x8.splat (i32.const 0x3f)))
    (i32x4.dot_i16x8_s (v128.const i16x8 1 4096  1 4096  1 4096  1 4096))
    (v128.store (i8x16.swizzle (v128.const i8x16 0 1 2  4 5 6  8 9 10  12 13 14  -1 -1 -1 -1)))
    (local.set $packed (i32.add (local.get $packed) (i32.const 12)))
    (local.set $registers (i32.add (local.get $registers) (i32.const 16)))
    (br_if $round (i32.lt_u (local.get $registers) (local.get $end)))))

;; How many registers have this value.
(func (export "countRegisters") (param $registers i32) (param $value i32) (result i32)
  (local $end i32) (local $wanted v128) (local $sums v128)
  (local.set $end (i32.add (local.get $registers) (i32.const 16384)))
  (local.set $wanted (i8x16.splat (local.get $value)))
  (loop $round
    (local.get $sums)
    ;; Each match counts as -1.
    (i8x16.eq (local.get $wanted) (v128.load (local.get $registers)))
    (i8x16.add (i8x16.eq (local.get $wanted) (v128.load offset=16 (local.get $registers))))
    (i8x16.add (i8x16.eq (local.get $wanted) (v128.load offset=32 (local.get $registers))))
    (i8x16.add (i8x16.eq (local.get $wanted) (v128.load offset=48 (local.get $registers))))
    (i8x16.add (i8x16.eq (local.get $wanted) (v128.load offset=64 (local.get $registers))))
    (i8x16.add (i8x16.eq (local.get $wanted) (v128.load offset=80 (local.get $registers))))
    (i8x16.add (i8x16.eq (local.get $wanted) (v128.load offset=96 (local.get $registers))))
    (i8x16.add (i8x16.eq (local.get $wanted) (v128.load offset=112 (local.get $registers))))
    (local.set $sums (i16x8.sub (i16x8.extadd_pairwise_i8x16_s)))
    (local.set $registers (i32.add (local.get $registers) (i32.const 128)))
    (br_if $round (i32.lt_u (local.get $registers) (local.get $end))))
  (call $sumOfLanes (local.get $sums)))
