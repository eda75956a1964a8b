//go:build gc && !purego

#include "textflag.h"

// func fetch(spans []span)
TEXT ·fetch(SB), NOSPLIT, $0-24
	MOVD spans_base+0(FP), R0
	MOVD spans_len+8(FP), R1

span:
	CBZ    R1, done
	SUB    $1, R1
	MOVD.P 8(R0), R2   // an address within the first line
	AND    $63, R2, R3 // further lines

line:
	PRFM (R2), PLDL1KEEP
	ADD  $64, R2
	SUBS $1, R3
	BGE  line
	B    span

done:
	RET
